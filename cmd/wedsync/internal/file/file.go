// Package file writes files atomically, with permissions for their owner only. It also keeps the files that root
// writes usable for the user who owns their folder.
package file

import (
	"errors"
	"os"
	"path/filepath"
)

// Create writes a new file, creating its directory if necessary. It fails with os.ErrExist if the file exists.
func Create(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		return err
	}
	// Unlike a rename, a link fails if another process has created the file in the meantime.
	return write(path, text, os.Link)
}

// Replace writes a file, replacing any existing one. If root replaces a file, its owner and group stay the same.
func Replace(path string, text []byte) error { return write(path, text, os.Rename) }

// write writes a temporary file in the same directory, and then calls put to move it to path.
func write(path string, text []byte, put func(from, to string) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*") // mode 0600
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }()
	_, err = f.Write(text)
	if err = errors.Join(err, keepOwner(f, path), f.Sync(), f.Close()); err != nil {
		return err
	}
	return put(f.Name(), path)
}
