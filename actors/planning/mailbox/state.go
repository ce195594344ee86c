package mailbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// statePrefix, followed by an integration's ID, is the key of its state in the "seen" bucket. Each read and each failure
// stores it again, so it expires only if the mailbox is no longer read.
const statePrefix = "mailbox."

const hashBytes = 8

const (
	// remembered is how long the receiver certainly recognizes a mail that it has had.
	remembered = 7 * 24 * time.Hour
	// firstRead is how far the first read of a mailbox looks back.
	firstRead = 14 * 24 * time.Hour

	// Servers lock an account after repeated failures, so the wait after a refused sign-in is long, and doubles.
	firstRefusalWait = 5 * time.Minute
	lastRefusalWait  = 2 * time.Hour
)

// state is the stored record of a mailbox. It has nothing from any mail, and no names of folders.
type state struct {
	Mailbox string    `json:"mailbox"` // a hash; the state does not apply to another mailbox
	Folders positions `json:"folders,omitempty"`
	ReadAt  time.Time `json:"readAt,omitzero"` // the start of the last complete read
	// ProvenAt is when a mail for the sender's address was last found. A failed test clears it.
	ProvenAt time.Time `json:"provenAt,omitzero"`
	Refusal  refusal   `json:"refusal,omitzero"`
	Accepted string    `json:"accepted,omitempty"` // identifies the credentials of the last read

	Denied  int `json:"denied,omitempty"`  // the number of folders that the server did not let the last read open or search
	Omitted int `json:"omitted,omitempty"` // the number of folders beyond maxFolders
}

// skipped returns the number of mails that could not be fetched.
func (st *state) skipped() (n int) {
	for _, at := range st.Folders {
		n += len(at.Skipped)
	}
	return n
}

// refusal describes the sign-ins that have failed in a row.
type refusal struct {
	Credentials string    `json:"credentials"` // identifies their version; new ones are tried immediately
	Count       int       `json:"count"`
	RetryAt     time.Time `json:"retryAt"`
}

func (st *state) refuse(a *account, now time.Time) {
	wait := backoff.Double(firstRefusalWait, lastRefusalWait, st.Refusal.Count)
	st.Refusal = refusal{Credentials: a.credentials(), Count: st.Refusal.Count + 1, RetryAt: now.Add(wait)}
}

// horizon returns the arrival time before which mail is not read. Such mail was read in the folder that it was in then, and the
// receiver may have forgotten it.
func (st *state) horizon(now time.Time) time.Time {
	switch {
	case st.ReadAt.IsZero():
		return now.Add(-firstRead)
	case now.Sub(st.ReadAt) > remembered:
		return st.ReadAt
	}
	return now.Add(-remembered)
}

func (a *account) fingerprint() string {
	box := a.Mailbox()
	return shorthash.Of(fmt.Sprintf("%q", []string{box.Address, box.Host, box.Username}), hashBytes)
}

func (a *account) credentials() string {
	return fmt.Sprint(a.entry.SecretsRevision, " ", shorthash.Of(string(a.entry.Integration.Settings), hashBytes))
}

// decode returns the part of a stored state that applies to the account as it is now.
func (a *account) decode(data []byte) *state {
	st := &state{}
	if json.Unmarshal(data, st) != nil || st.Mailbox != a.fingerprint() {
		return &state{Mailbox: a.fingerprint()}
	}
	if st.Refusal.Credentials != a.credentials() {
		st.Refusal = refusal{}
	}
	return st
}

func (s *Service) load(ctx context.Context, a *account) (*state, error) {
	stored, err := s.Seen().Get(ctx, statePrefix+a.id())
	if errors.Is(err, stream.ErrNotFound) {
		err = nil
	}
	return a.decode(stored.Data), err
}

// change edits a stored state, to which the reader and tests on any node write.
func (s *Service) change(ctx context.Context, a *account, edit func(*state)) error {
	_, err := logops.Change(ctx, s.Seen(), statePrefix+a.id(), func(stored stream.Value) ([]byte, error) {
		st := a.decode(stored.Data)
		edit(st)
		return json.Marshal(st)
	})
	return err
}
