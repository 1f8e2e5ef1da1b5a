package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// outputFile is a file that is written at the end, completely or not at all.
type outputFile struct {
	flag string // that names it, for errors
	path string
	// stream is open if the file is a device, pipe or standard stream, which cannot be replaced.
	stream *os.File
}

// newOutputFile returns the output file that a flag names, after checking that it can be written,
// so that no search is wasted.
func newOutputFile(flag, path string) (*outputFile, error) {
	if path == "" {
		return nil, fmt.Errorf("%s: want a file name", flag)
	}
	f := &outputFile{flag: flag, path: resolveLinks(path)}
	if err := f.probe(); err != nil {
		return nil, fileError(flag+" "+path, err)
	}
	return f, nil
}

// resolveLinks returns a path without symbolic links, or path itself if it does not exist.
func resolveLinks(path string) string {
	target, _ := filepath.EvalSymlinks(path)
	return cmp.Or(target, path)
}

// replaces reports whether writing f would replace other, which may be nil.
func (f *outputFile) replaces(other *outputFile) bool {
	return other != nil && f.stream == nil && f.absolutePath() == other.absolutePath()
}

// absolutePath returns the path without symbolic links, even if only its directory exists.
func (f *outputFile) absolutePath() string {
	dir, _ := filepath.Abs(filepath.Dir(f.path)) // probe has found it
	return filepath.Join(resolveLinks(dir), filepath.Base(f.path))
}

// probe returns the error that writing the file would cause, without changing the file. If the file
// is a stream, such as a pipe, probe keeps it open in f.stream.
func (f *outputFile) probe() error {
	existing, err := os.OpenFile(f.path, os.O_WRONLY|os.O_APPEND, 0)
	switch {
	case err == nil && isStream(existing):
		f.stream = existing // the reader of a pipe would exit if we closed it
		return nil
	case err == nil:
		existing.Close()
	case !errors.Is(err, os.ErrNotExist):
		return err
	}
	return f.probeDirectory()
}

// probeDirectory checks that the temporary file can be created, which replace writes and renames.
func (f *outputFile) probeDirectory() error {
	temporary, err := f.createTemporary()
	if err != nil {
		return err
	}
	return cmp.Or(temporary.Close(), os.Remove(temporary.Name()))
}

// isStream reports whether f must be written directly instead of being replaced by a new file. That
// is true for a pipe or a device, and for a file to which standard output or standard error is
// redirected.
func isStream(f *os.File) bool {
	info, err := f.Stat()
	if err != nil {
		return false
	}
	stdout, _ := os.Stdout.Stat()
	stderr, _ := os.Stderr.Stat()
	return !info.Mode().IsRegular() || os.SameFile(info, stdout) || os.SameFile(info, stderr)
}

// createTemporary creates a hidden file with a random name in the directory of f.path. Unlike
// os.CreateTemp, it uses the default permissions.
func (f *outputFile) createTemporary() (*os.File, error) {
	dir, base := filepath.Split(f.path)
	// The base is cut, since a name has at most 255 bytes.
	name := fmt.Sprintf(".%.50s.%08x", base, rand.Uint32())
	return os.OpenFile(dir+name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
}

// write writes the file. Its error is an ioError that names the flag. The reader of a stream may
// never take the contents, so write waits for a stream only until ctx ends.
func (f *outputFile) write(ctx context.Context, contents []byte) error {
	var err error
	if f.stream != nil {
		err = interruptible(ctx, func() error { return writeAndClose(f.stream, contents) })
	} else {
		err = f.replace(contents)
	}
	if err != nil {
		return fileError(f.flag+" "+f.path, err)
	}
	return nil
}

// replace writes a temporary file and renames it. An existing regular file keeps its permissions.
func (f *outputFile) replace(contents []byte) error {
	temporary, err := f.createTemporary()
	if err != nil {
		return err
	}
	defer os.Remove(temporary.Name())
	if existing, err := os.Lstat(f.path); err == nil && existing.Mode().IsRegular() {
		_ = temporary.Chmod(existing.Mode().Perm())
	}
	if err := writeAndClose(temporary, contents); err != nil {
		return err
	}
	return os.Rename(temporary.Name(), f.path)
}

func writeAndClose(f *os.File, contents []byte) error {
	_, err := f.Write(contents)
	return cmp.Or(err, f.Close())
}

// appendToFile appends to a file, which it creates if necessary.
func appendToFile(path string, contents []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	return writeAndClose(f, contents)
}
