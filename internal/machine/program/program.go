// Package program identifies the running program.
package program

import (
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"sync"
)

// Hash returns a hash of the program's file, or a random text if it cannot be read.
var Hash = sync.OnceValue(func() string {
	path, _ := os.Executable()
	f, err := os.Open(path)
	if err != nil {
		return rand.Text()
	}
	defer f.Close()
	h := crc32.New(crc32.MakeTable(crc32.Castagnoli)) // a secure hash would take longer than most searches
	if _, err := io.Copy(h, f); err != nil {
		return rand.Text()
	}
	return fmt.Sprintf("%x", h.Sum(nil))
})
