package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	pageSize       = 4 << 10
	weddingsAtRisk = 20
)

// damagePage zeroes a page among the weddings of a stopped node, makes that node the leader, and reads the weddings.
func damagePage(s *stage) []int {
	i := s.cores - 1 // a leader that stops prefers the last node as its successor
	prefix := fmt.Sprintf("at-risk-%d-", len(s.windows))
	var weddings []*register
	for k := range weddingsAtRisk {
		w := weddingRegister(s.nodes[k%s.size()].API, fmt.Sprint(prefix, k))
		must.Do(w.advance(s.Ctx))
		weddings = append(weddings, w)
	}
	s.beginWeddingFile(i)
	s.stopNode(s.nodes[i])
	s.disks[i].zeroPageWith(prefix)
	s.start(i)
	s.makeLeader(i)
	var failures []error
	for _, w := range weddings {
		if err := w.check(s.Ctx); err != nil {
			failures = append(failures, err)
		}
	}
	if len(failures) > 0 {
		s.problemf("%d of %d weddings are lost or unreadable; for example, %v", len(failures), len(weddings), failures[0])
	}
	// Deleting the files that the node has set aside ends its incident.
	for _, dir := range must.Get(filepath.Glob(filepath.Join(s.disks[i].dir, "log", "damaged-*"))) {
		must.Do(os.RemoveAll(dir))
	}
	return s.allCores()
}

// beginWeddingFile saves a wedding until a node has begun another file. Damage in the newest file looks like a torn write.
func (s *stage) beginWeddingFile(node int) {
	newest := func() string {
		files := s.disks[node].weddingFiles()
		return files[len(files)-1]
	}
	before := newest()
	filler := weddingRegister(s.nodes[node].API, fmt.Sprintf("filler-%d", len(s.windows)))
	err := must.Poll(s.Ctx, time.Minute, 10*time.Millisecond, func(ctx context.Context) (bool, error) {
		return newest() != before, filler.advance(ctx)
	})
	if err != nil {
		must.Failf("filling %s: %w", before, err)
	}
}

// makeLeader gracefully restarts the log's leaders until the given node leads.
func (s *stage) makeLeader(node int) {
	for range 2 * s.cores {
		s.awaitHealthy(returnWithin)
		leader := s.roles().leader
		if leader == node {
			return
		}
		s.replace(leader)
	}
	must.Failf("%s did not become the leader", nodeName(node))
}

// weddingFiles returns the files of the stream of weddings, oldest first. Their names are numbers.
func (d *disk) weddingFiles() []string {
	pattern := filepath.Join(d.dir, "log", "log", "jetstream", "*", "streams", "WED", "msgs", "*.blk")
	files := must.Get(filepath.Glob(pattern))
	if len(files) == 0 {
		must.Failf("no file matches %s", pattern)
	}
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return files
}

// zeroPageWith zeroes the first page of an older file of weddings that contains text.
func (d *disk) zeroPageWith(text string) {
	files := d.weddingFiles()
	for _, file := range files[:len(files)-1] {
		data := must.Get(os.ReadFile(file))
		for page := range slices.Chunk(data, pageSize) {
			if bytes.Contains(page, []byte(text)) {
				clear(page)
				must.Do(os.WriteFile(file, data, 0o600))
				return
			}
		}
	}
	must.Failf("no older file of weddings in %s contains %q", d.dir, text)
}
