package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// file is a file that is written at the end, completely or not at all.
type file struct {
	flag, path string
	direct     *os.File // an open device, pipe or standard stream, which cannot be replaced
}

// file checks before a search that the file of a flag can be written. It returns nil after
// reporting an error.
func (a *app) file(flag, path string) *file {
	if path == "" {
		a.badArg(flag, "", "want a file name")
		return nil
	}
	f := &file{flag: flag, path: resolved(path)}
	if err := f.probe(); err != nil {
		a.addError(fileError(flag+" "+path, err))
		return nil
	}
	return f
}

// resolved returns a path without symbolic links, if it exists.
func resolved(path string) string {
	target, _ := filepath.EvalSymlinks(path)
	return cmp.Or(target, path)
}

// replaces reports whether writing f would replace g, which may be nil.
func (f *file) replaces(g *file) bool {
	absolute := func(path string) string {
		dir, _ := filepath.Abs(filepath.Dir(path)) // probe has found it
		return filepath.Join(resolved(dir), filepath.Base(path))
	}
	return g != nil && f.direct == nil && absolute(f.path) == absolute(g.path)
}

// probe returns the error that writing the file would have.
func (f *file) probe() error {
	if old, err := os.OpenFile(f.path, os.O_WRONLY|os.O_APPEND, 0); err == nil {
		if info, err := old.Stat(); err == nil && (!info.Mode().IsRegular() || isStandard(info)) {
			f.direct = old // the reader of a pipe would exit if we closed it
			return nil
		}
		old.Close()
	} else if !errors.Is(err, os.ErrNotExist) {
		return err
	}
	temporary, err := f.temporary()
	if err != nil {
		return err
	}
	return cmp.Or(temporary.Close(), os.Remove(temporary.Name()))
}

// isStandard reports whether standard output or standard error is redirected to a file.
func isStandard(info os.FileInfo) bool {
	out, _ := os.Stdout.Stat()
	errs, _ := os.Stderr.Stat()
	return os.SameFile(info, out) || os.SameFile(info, errs)
}

// temporary creates a file in the same directory. Unlike os.CreateTemp, it uses the default
// permissions.
func (f *file) temporary() (*os.File, error) {
	dir, base := filepath.Split(f.path)
	path := fmt.Sprintf("%s.%.50s.%08x", dir, base, rand.Uint32()) // names have at most 255 bytes
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
}

// write writes the file. An existing one keeps its permissions.
func (f *file) write(content []byte) (err error) {
	defer func() {
		if err != nil {
			err = fileError(f.flag+" "+f.path, err)
		}
	}()
	if f.direct != nil {
		_, err := f.direct.Write(content)
		return cmp.Or(err, f.direct.Close())
	}
	temporary, err := f.temporary()
	if err != nil {
		return err
	}
	defer os.Remove(temporary.Name())
	if old, err := os.Stat(f.path); err == nil {
		_ = temporary.Chmod(old.Mode().Perm())
	}
	_, err = temporary.Write(content)
	if err := cmp.Or(err, temporary.Close()); err != nil {
		return err
	}
	return os.Rename(temporary.Name(), f.path)
}
