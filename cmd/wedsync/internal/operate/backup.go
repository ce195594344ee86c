package operate

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// LogCmd is "wedsync log".
type LogCmd struct {
	Status   logStatusCmd   `cmd:"" help:"Show how long the log keeps events, and how full it is."`
	Backup   logBackupCmd   `cmd:"" help:"Back up the log to a folder."`
	Rehearse logRehearseCmd `cmd:"" help:"Check that a backup can be restored, without changing anything."`
	Restore  logRestoreCmd  `cmd:"" help:"Restore the log from a backup."`
	Salvage  logSalvageCmd  `cmd:"" help:"Continue with the readable data in the damaged log of a single node."`
	Serve    logServeCmd    `cmd:"" help:"Run only the log of a stopped cluster, for an offline backup."`
}

type logBackupCmd struct {
	cli.NodeFlags
	To      string `required:"" help:"Folder for the backup. It must be empty, and is created if necessary." placeholder:"FOLDER"`
	Offline bool   `help:"Read the log directly from the data folder of a stopped single node."`
}

func (logBackupCmd) Help() string {
	return `The backup contains everything in the log: events, pending deliveries, dead letters, records not yet in
ClickHouse, integrations, mappings, encrypted secrets, API keys and processing positions. It does not contain
the key files in the data folder (api.key, ws.key, master.key). Store a copy of those separately.

The node at --addr keeps running during the backup. With --offline the node must be stopped, and the backup
holds the final state of its log. For an offline backup of a cluster, see "wedsync log serve --help".

Examples:

    wedsync log backup --to /backup/monday

    wedsync log backup --offline --data /var/lib/wedsync --to /backup/last`
}

func (c logBackupCmd) Run(ctx context.Context, p cli.Printer, w cli.World) error {
	folder, err := newBackupFolder("--to", c.To)
	if err != nil {
		return err
	}
	onProgress := progress(w.Stderr, p.JSON, "copied")
	if c.Offline {
		log := zerolog.New(zerolog.ConsoleWriter{Out: w.Stderr, NoColor: true}).Level(zerolog.WarnLevel)
		err = dataFolder(c.Data).Write(func() error { // opening the log writes to it
			return journal.BackupStopped(ctx, filepath.Join(c.Data, node.LogFolder), log, folder.create, onProgress)
		})
	} else {
		err = c.fetch(ctx, folder, onProgress)
	}
	return folder.report(p, err)
}

// fetch downloads the log from a running node.
func (c logBackupCmd) fetch(ctx context.Context, folder *backupFolder, onProgress func(backup.Progress)) error {
	node, err := c.Client()
	if err != nil {
		return err
	}
	node.SetTimeout(cli.NoTimeout) // a large backup can take any amount of time
	// The generated BackupLog does not return the Content-Type, which has the boundary of the parts.
	resp, err := node.API.Do(ctx, http.MethodGet, "/api/log/backup", nil, nil)
	if err != nil {
		return node.Explain(err)
	}
	defer func() { _ = resp.Body.Close() }()
	kind, params, err := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	if err != nil || kind != "multipart/mixed" {
		return fmt.Errorf("the node at %s sent %q instead of a backup; check that it runs the same version as this command", c.Addr, resp.Header.Get("Content-Type"))
	}
	parts := multipart.NewReader(resp.Body, params["boundary"])
	for {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("backup download was interrupted: %w", err)
		}
		if err := folder.receive(part.FileName(), part, onProgress); err != nil {
			return err
		}
	}
}

// backupFolder writes the files of a backup.
type backupFolder struct {
	path     string
	file     *os.File
	sums     map[string]hash.Hash
	manifest strings.Builder // written to disk last, after all other files are verified
}

func newBackupFolder(flag, path string) (*backupFolder, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	if len(entries) > 0 {
		return nil, fmt.Errorf("%s %s is not empty: it contains %s; choose an empty or new folder", flag, path, entries[0].Name())
	}
	return &backupFolder{path: path, sums: map[string]hash.Hash{}}, nil
}

// create closes the current file and starts the next one.
func (f *backupFolder) create(name string) (io.Writer, error) {
	if err := f.close(); err != nil {
		return nil, err
	}
	if name == backup.ManifestFile {
		return &f.manifest, nil
	}
	var err error
	f.file, err = os.OpenFile(filepath.Join(f.path, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // #nosec G304 -- the operator chooses the folder, and receive checks the name
	f.sums[name] = sha256.New()
	return io.MultiWriter(f.file, f.sums[name]), err
}

// close syncs and closes the current file.
func (f *backupFolder) close() error {
	if f.file == nil {
		return nil
	}
	err := errors.Join(f.file.Sync(), f.file.Close())
	f.file = nil
	return err
}

// receive stores one file sent by the node.
func (f *backupFolder) receive(name string, from io.Reader, onProgress func(backup.Progress)) error {
	if name == "problem.json" {
		p := &cli.ProblemError{}
		return cmp.Or[error](json.NewDecoder(from).Decode(p), p)
	}
	if name != backup.ManifestFile && (!strings.HasSuffix(name, ".snapshot") || filepath.Base(name) != name) {
		return fmt.Errorf("the node sent the file %.80q, which is not part of a backup", name)
	}
	w, err := f.create(name)
	if err != nil {
		return err
	}
	t := backup.NewTally(name, onProgress)
	if _, err := io.Copy(io.MultiWriter(w, t), from); err != nil {
		return fmt.Errorf("%s is incomplete: %w", name, err) // the download was cut off, or the disk is full
	}
	t.Done()
	return nil
}

// report completes the backup and prints the result. err is the outcome of copying the files.
func (f *backupFolder) report(p cli.Printer, err error) error {
	m, err := f.finish(err)
	if err != nil {
		return fmt.Errorf("%w; %s does not contain a usable backup", err, f.path)
	}
	var bytes int64
	for _, s := range m.AllStreams() {
		bytes += s.Bytes
	}
	return p.Result(map[string]any{"folder": f.path, "made": m.Made, "online": m.Online, "epoch": m.Epoch, "bytes": bytes},
		"log backed up to %s (%s)", f.path, megabytes(bytes))
}

// finish verifies the checksums and completes the backup by writing the manifest.
func (f *backupFolder) finish(err error) (backup.Manifest, error) {
	if err = errors.Join(err, f.close()); err != nil {
		return backup.Manifest{}, err
	}
	text := f.manifest.String()
	if text == "" {
		return backup.Manifest{}, errors.New("backup is incomplete: it has no manifest; run the backup again")
	}
	m, err := backup.ParseManifest([]byte(text))
	if err != nil {
		return m, err
	}
	for _, s := range m.AllStreams() {
		sum := f.sums[s.File()]
		if sum == nil || hex.EncodeToString(sum.Sum(nil)) != s.SHA256 {
			return m, fmt.Errorf("%s is missing or has the wrong checksum; run the backup again", s.File())
		}
	}
	return m, file.Replace(filepath.Join(f.path, backup.ManifestFile), []byte(text))
}

// progress returns a callback that prints the progress periodically, so that a short run prints nothing.
func progress(to io.Writer, quiet bool, done string) func(backup.Progress) {
	last := time.Now()
	return func(p backup.Progress) {
		switch {
		case quiet, time.Since(last) < cli.ProgressInterval:
			return
		case p.Done:
			fmt.Fprintf(to, "%s %s (%s)\n", p.File, done, megabytes(p.Bytes))
		default:
			fmt.Fprintf(to, "%s: %s so far\n", p.File, megabytes(p.Bytes))
		}
		last = time.Now()
	}
}

func megabytes[N int64 | uint64](n N) string { return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20)) }
