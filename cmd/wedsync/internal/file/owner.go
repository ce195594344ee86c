package file

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Folder is a set of entries in a directory that may belong to another user, such as a service's data folder. If root
// creates files there, that user cannot open them. The methods do nothing unless the process runs as root and the
// directory belongs to another user.
type Folder struct {
	Path  string
	Names []string // files and subdirectories; they need not exist, and all other entries are left alone
}

// Write calls write between [Folder.CheckLinks] and [Folder.HandOver]. It hands the files over even if write fails.
func (f Folder) Write(write func() error) error {
	if err := f.CheckLinks(); err != nil {
		return err
	}
	err := write()
	return errors.Join(err, f.HandOver())
}

// CheckLinks returns an error if a symbolic link leads out of the directory, unless root made the link. Writing through
// such a link would let the directory's owner overwrite any file.
func (f Folder) CheckLinks() error {
	return f.walk(func(root *os.Root, name string, info fs.FileInfo, _ owner) error {
		if info.Mode().Type() != fs.ModeSymlink || ownerOf(info).uid == 0 {
			return nil
		}
		target, err := root.Readlink(name)
		if err != nil {
			return err
		}
		_, err = root.Stat(name)
		escapes := filepath.IsAbs(target) || !filepath.IsLocal(filepath.Join(filepath.Dir(name), target))
		unresolvable := err != nil && !errors.Is(err, fs.ErrNotExist)
		if escapes || unresolvable {
			return fmt.Errorf("%s is a symbolic link that leads out of the folder; remove it, or run this command as the folder's owner instead of root", filepath.Join(f.Path, name))
		}
		return nil
	})
}

// HandOver gives root's files and directories to the directory's owner. It follows no symbolic link, and skips a file
// that also has a hard link elsewhere.
func (f Folder) HandOver() error {
	seen := map[uint64]uint64{} // hard links by inode
	return f.walk(func(root *os.Root, name string, info fs.FileInfo, to owner) error {
		if ownerOf(info).uid != 0 || !info.IsDir() && !info.Mode().IsRegular() {
			return nil
		}
		// Examine and change the open file, because the owner can replace the name at any time.
		file, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }()
		opened, err := file.Stat()
		if err != nil || !os.SameFile(info, opened) {
			return err
		}
		stat := statOf(opened)
		if seen[stat.Ino]++; !opened.IsDir() && seen[stat.Ino] < uint64(stat.Nlink) { //nolint:unconvert // the type depends on the platform
			return nil
		}
		if err := file.Chown(to.uid, to.gid); err != nil {
			return fmt.Errorf("%w; give the files in %s to user %d before that user starts the node", err, f.Path, to.uid)
		}
		return nil
	})
}

// walk calls visit for each named entry and everything below it. It skips entries that disappear meanwhile.
func (f Folder) walk(visit func(root *os.Root, name string, info fs.FileInfo, to owner) error) error {
	dir, err := os.Stat(f.Path)
	if err != nil || !actsFor(os.Geteuid(), ownerOf(dir).uid) {
		return nil // the caller creates the directory, or reports why it cannot use it
	}
	root, err := os.OpenRoot(f.Path)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for names := slices.Clone(f.Names); len(names) > 0; names = names[1:] {
		info, err := root.Lstat(names[0])
		if err == nil {
			err = visit(root, names[0], info, ownerOf(dir))
		}
		var entries []fs.DirEntry
		if err == nil && info.IsDir() {
			entries, err = fs.ReadDir(root.FS(), names[0])
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, e := range entries {
			names = append(names, filepath.Join(names[0], e.Name()))
		}
	}
	return nil
}

// actsFor reports whether a process of the given user must give its files to the owner. Only root can do that.
func actsFor(user, owner int) bool { return user == 0 && owner != 0 }

type owner struct{ uid, gid int }

func ownerOf(info fs.FileInfo) owner { return owner{int(statOf(info).Uid), int(statOf(info).Gid)} }

func statOf(info fs.FileInfo) *syscall.Stat_t {
	stat, _ := info.Sys().(*syscall.Stat_t) // always, for a file of package os on Unix
	return stat
}

// keepOwner gives f the owner and group of the file that it will replace, if the process runs as root. It also keeps
// the group's permission to read, because a service may read its key through its group.
func keepOwner(f *os.File, path string) error {
	old, err := os.Lstat(path)
	replaces := err == nil && old.Mode().IsRegular()
	if !replaces || os.Geteuid() != 0 || ownerOf(old) == (owner{}) {
		return nil // there is nothing to replace
	}
	if err := f.Chown(ownerOf(old).uid, ownerOf(old).gid); err != nil {
		return nil // root may lack that right, as in a container; the file then stays private to root
	}
	return f.Chmod(0o600 | old.Mode()&0o040)
}
