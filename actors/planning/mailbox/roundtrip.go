package mailbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// A test looks for its mail every testEvery, for at most testWait. With signing in and sending, it takes at most testTimeout.
const (
	testEvery   = 500 * time.Millisecond
	testWait    = 30 * time.Second
	testTimeout = 50 * time.Second
)

// testFolders is how many folders a test looks in. Each costs a round trip.
const testFolders = 200

// detailChars is the most characters of a server's words that are passed on.
const detailChars = 300

// The results of a test.
const (
	resultReturned    = "returned"
	resultRefused     = "refused"
	resultUnreadable  = "unreadable"
	resultNotSent     = "not_sent"
	resultNotReturned = "not_returned"
)

// RoundTrip is the result of a test of a mailbox.
type RoundTrip struct {
	Result string `json:"result" enum:"returned,refused,unreadable,not_sent,not_returned" doc:"It is returned if replies arrive. refused and unreadable are about the mailbox's server."`
	Detail string `json:"detail,omitempty" doc:"The error, or the server's words."`
}

// Test sends a mail to an account's own address, and waits for it in the mailbox. It has a session of its own, so any node can run it.
func (s *Service) Test(ctx context.Context, id string) (RoundTrip, error) {
	entry, ok := s.Registry.Lookup(id)
	if !ok {
		return RoundTrip{}, fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	a, err := accountOf(entry)
	if err != nil {
		return RoundTrip{}, err
	}
	if a == nil {
		return RoundTrip{}, fmt.Errorf("%w: %s has no mailbox of its own; set imap_host on its mail account", contract.ErrUntestable, id)
	}
	trip, err := s.roundTrip(ctx, a)
	if err != nil {
		return trip, err
	}
	return trip, s.change(ctx, a, func(st *state) {
		switch trip.Result {
		case resultReturned:
			st.ProvenAt, st.Refusal = time.Now(), refusal{}
		case resultNotReturned:
			st.ProvenAt, st.Refusal = time.Time{}, refusal{}
		case resultUnreadable:
			st.ProvenAt = time.Time{}
		case resultRefused:
			st.refuse(a, time.Now())
		}
	})
}

func (s *Service) roundTrip(ctx context.Context, a *account) (RoundTrip, error) {
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	failed := func(cause error) (RoundTrip, error) {
		if errors.Is(cause, errRefused) || errors.Is(cause, errUnexplained) && !s.signsIn(ctx, a) {
			return RoundTrip{resultRefused, a.describe(cause)}, nil
		}
		return RoundTrip{resultUnreadable, a.describe(cause)}, nil
	}
	x, err := s.open(ctx, a)
	if err != nil {
		return failed(err)
	}
	defer x.close()
	watch, err := newProbeWatch(x, a)
	if err != nil {
		return failed(err)
	}
	attempt, err := s.sendProbe(ctx, a)
	if err != nil || attempt.Verdict != string(event.Delivered) {
		return RoundTrip{resultNotSent, attempt.Reason + " " + attempt.Detail}, err
	}
	for end := time.Now().Add(testWait); time.Now().Before(end) && backoff.Sleep(ctx, testEvery); {
		switch found, err := watch.look(); {
		case found:
			return RoundTrip{Result: resultReturned}, nil
		case err != nil:
			return failed(err)
		}
	}
	return RoundTrip{resultNotReturned, fmt.Sprintf("the mail to %s has not arrived in the mailbox of %s", a.Mailbox().Address, a.Mailbox().Username)}, nil
}

// signsIn reports whether the reader uses the account's credentials successfully. A test may then be one connection too many.
func (s *Service) signsIn(ctx context.Context, a *account) bool {
	st, err := s.load(ctx, a)
	return err == nil && st.Accepted == a.credentials() && st.Refusal.Count == 0
}

// sendProbe sends a mail through the account to its own address.
func (s *Service) sendProbe(ctx context.Context, a *account) (event.Attempt, error) {
	probe := event.Event{
		Channel: "mailbox:" + a.id(), Type: "mailbox.check",
		Payload: json.RawMessage(`{"notes":"This mail checks that replies reach wedsync. You can delete it in a minute."}`),
	}
	return s.TellTo(ctx, a.entry, probe, a.Mailbox().Address)
}

// probeWatch looks for a mail that wedsync sends to its own address.
type probeWatch struct {
	session *session
	account *account
	folders []folder
	at      positions
}

// newProbeWatch ignores the mail that the mailbox already has.
func newProbeWatch(x *session, a *account) (w *probeWatch, err error) {
	w = &probeWatch{session: x, account: a, at: positions{}}
	if w.folders, _, err = x.folders(testFolders); err != nil {
		return nil, err
	}
	return w, eachFolder(w.folders, func(f folder) (err error) {
		w.at[f.key()], err = x.end(f)
		return err
	})
}

func (w *probeWatch) look() (found bool, err error) {
	err = eachFolder(w.folders, func(f folder) error {
		visit := func(m message) error {
			_, probe := w.account.Own(m.header)
			found = found || probe && !f.hasSent
			return nil
		}
		s := scan{
			session: w.session, folder: f, at: w.at[f.key()], horizon: time.Now().Add(-remembered), resting: restingMails{},
			visit: visit, save: func(position) error { return nil },
		}
		err := s.run()
		w.at[f.key()] = s.at
		return err
	})
	return found, err
}

// describe returns an error's text without the account's secrets.
func (a *account) describe(err error) string {
	text, _ := a.entry.Mask(err.Error()) // the connection has decrypted them
	return fmt.Sprintf("%.*s", detailChars, text)
}
