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

// Hash returns a hash of the running executable, or random text if the file cannot be read. On
// systems other than Linux, call it early, before a new build can replace the file.
var Hash = sync.OnceValue(func() string {
	// This is the file that is running, even if its name now belongs to another one.
	f, err := os.Open("/proc/self/exe")
	if err != nil {
		path, _ := os.Executable()
		f, err = os.Open(path)
	}
	if err != nil {
		return rand.Text()
	}
	defer f.Close()
	// A secure hash would take longer than most searches.
	h := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	if _, err := io.Copy(h, f); err != nil {
		return rand.Text()
	}
	return fmt.Sprintf("%x", h.Sum(nil))
})
