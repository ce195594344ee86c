package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// singleFaults apply to one node that is in no cluster.
var singleFaults = []fault{
	{name: "none", run: nothing},
	{name: "kill all", run: killNodes(roles.all)},
	{name: "power cut", run: cutPower(roles.all), unsynced: true},
	{name: "power cut in saves", run: cutPowerInSaves, unsynced: true},
}

const (
	cutsInSaves   = 5
	savedWeddings = 8
	// savedParticipants makes a record so large that a few saves fill a file, and the log removes the previous one.
	savedParticipants = 100
)

// register is something stored that one client keeps replacing with the next version, starting at 1.
type register struct {
	name  string
	write func(ctx context.Context, version int) error
	read  func(ctx context.Context) (version int, err error) // 0 if nothing is stored

	acknowledged int
}

// fill writes versions until a write fails or ctx is done.
func (r *register) fill(ctx context.Context) error {
	for {
		if err := r.advance(ctx); err != nil {
			return err
		}
	}
}

// advance writes the next version.
func (r *register) advance(ctx context.Context) error {
	if err := r.write(ctx, r.acknowledged+1); err != nil {
		return fmt.Errorf("writing %s: %w", r.name, err)
	}
	r.acknowledged++
	return nil
}

// check verifies that the stored version is the last acknowledged one, or the one that was being written.
func (r *register) check(ctx context.Context) error {
	version, err := r.read(ctx)
	if err != nil {
		return fmt.Errorf("reading %s: %w", r.name, err)
	}
	if version != r.acknowledged && version != r.acknowledged+1 {
		return fmt.Errorf("%s is at version %d, but version %d was acknowledged", r.name, version, r.acknowledged)
	}
	r.acknowledged = version
	return nil
}

// cutPowerInSaves repeatedly cuts the power of a single node while weddings, a mapping and API keys are being replaced.
func cutPowerInSaves(s *stage) []int {
	c, id := s.nodes[0].API, fmt.Sprintf("saved-%x", s.rng.Uint32())
	registers := []*register{mappingRegister(c, id), keyRegister(c)}
	for i := range savedWeddings {
		registers = append(registers, weddingRegister(c, fmt.Sprintf("%s-%d", id, i)))
	}
	for range cutsInSaves {
		s.cutWhileFilling(registers, time.Duration(2000+s.rng.IntN(2000))*time.Millisecond)
		s.disks[0].powerOn(s.Ctx)
		s.start(0)
		var err error
		for _, r := range registers {
			err = errors.Join(err, r.check(s.Ctx))
		}
		must.Do(err)
	}
	return s.all()
}

// cutWhileFilling stops the disk before the node, because a kill would wait for the syncs that are in progress.
func (s *stage) cutWhileFilling(registers []*register, after time.Duration) {
	var writers sync.WaitGroup
	defer writers.Wait()
	filling, stop := context.WithCancel(s.Ctx)
	defer stop()
	defer s.nodes[0].Kill()
	failed := make(chan error, len(registers))
	for _, r := range registers {
		writers.Go(func() { failed <- r.fill(filling) })
	}
	select {
	case err := <-failed:
		must.Do(err)
	case <-time.After(after):
		s.disks[0].powerOff()
	}
}

// weddingRegister keeps its version in the participants' names. No event states them, so none can hide a loss.
func weddingRegister(c *nodeproc.Client, id string) *register {
	path := "/api/weddings/" + id + "/participants"
	return &register{name: "the wedding " + id, write: func(ctx context.Context, version int) error {
		if version == 1 { // a participant needs a wedding
			if err := c.Call(ctx, http.MethodPatch, "/api/weddings/"+id, map[string]string{"couple": id}, nil); err != nil {
				return err
			}
		}
		return c.Call(ctx, http.MethodPut, fmt.Sprintf("%s/p%d", path, version%savedParticipants), map[string]string{"name": nameOf(version)}, nil)
	}, read: func(ctx context.Context) (version int, err error) {
		var list struct{ Items []struct{ Name string } }
		err = c.Call(ctx, http.MethodGet, path, nil, &list)
		for _, p := range list.Items {
			version = max(version, versionIn(p.Name))
		}
		if want := min(version, savedParticipants); len(list.Items) != want {
			return 0, fmt.Errorf("it has %d participants, want %d", len(list.Items), want)
		}
		return version, unlessStatus(err, http.StatusNotFound)
	}}
}

func mappingRegister(c *nodeproc.Client, id string) *register {
	return &register{name: "the mapping " + id, write: func(ctx context.Context, version int) error {
		return c.Map(ctx, event.Mapping{ID: id, Name: nameOf(version), Pattern: "unused:*", Targets: []event.Target{{Integration: flakyVendor}}})
	}, read: func(ctx context.Context) (int, error) {
		var m event.Mapping
		err := c.Call(ctx, http.MethodGet, "/api/mappings/"+id, nil, &m)
		return versionIn(m.Name), unlessStatus(err, http.StatusNotFound)
	}}
}

// keyRegister rotates an API key: each version creates a key and revokes the previous one. The stored version is that of
// the only key that works, or of the newer one if the rotation was interrupted.
func keyRegister(c *nodeproc.Client) *register {
	type key struct{ ID, Key string }
	keys := []key{{}} // by version
	revoke := func(ctx context.Context, version int) error {
		if version < 1 {
			return nil
		}
		return unlessStatus(c.Call(ctx, http.MethodDelete, "/api/keys/"+keys[version].ID, nil, nil), http.StatusNotFound)
	}
	r := &register{name: "the API key", write: func(ctx context.Context, version int) error {
		var k key
		if err := c.Call(ctx, http.MethodPost, "/api/keys", map[string]any{"name": nameOf(version), "scopes": []string{"keys:read"}}, &k); err != nil {
			return err
		}
		keys = append(keys[:version], k)
		return revoke(ctx, version-1)
	}}
	r.read = func(ctx context.Context) (int, error) {
		newest := len(keys) - 1
		for version := max(1, r.acknowledged-3); version <= newest; version++ { // too many refused keys would be rate limited
			err := (&nodeproc.Client{URL: c.URL, Key: keys[version].Key, HTTP: c.HTTP}).Call(ctx, http.MethodGet, "/api/scopes", nil, nil)
			switch {
			case unlessStatus(err, http.StatusUnauthorized) != nil, err != nil && version == newest:
				return 0, fmt.Errorf("version %d: %w", version, err)
			case err == nil && version < r.acknowledged:
				return 0, fmt.Errorf("version %d works again, although it was revoked", version)
			}
		}
		return newest, revoke(ctx, newest-1)
	}
	return r
}

func nameOf(version int) string { return strconv.Itoa(version) + "-" + strings.Repeat("x", 50) }

func versionIn(name string) int {
	digits, _, _ := strings.Cut(name, "-")
	version, _ := strconv.Atoi(digits) // 0 if there is none
	return version
}

// unlessStatus returns nil if err is a response with the given status.
func unlessStatus(err error, status int) error {
	if e, ok := errors.AsType[*nodeproc.StatusError](err); ok && e.Status == status {
		return nil
	}
	return err
}
