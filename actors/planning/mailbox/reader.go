package mailbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
)

const (
	// readEvery is the longest wait between two reads. Only the inbox announces new mail, and not on every server.
	readEvery = time.Minute
	// readGap is the shortest.
	readGap = 200 * time.Millisecond
	// firstWait is the wait after a failure. It doubles up to readEvery.
	firstWait = time.Second
	// unexplainedRetries is how often a sign-in is repeated before errUnexplained counts as a refusal. The waits quadruple.
	unexplainedRetries = 4
)

// reader is one run of the job for a mailbox.
type reader struct {
	*Service
	account *account
	receive Receiver

	failures    int // in a row
	unexplained int // sign-ins in a row that have failed with errUnexplained
	resting     restingMails
}

func (r *reader) run(ctx context.Context) {
	for {
		err := r.follow(ctx)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			r.noteFailure(ctx, err)
		}
		r.failures++
		wait := backoff.Double(firstWait, readEvery, r.failures-1)
		if errors.Is(err, errUnexplained) {
			wait = firstWait << (2 * min(r.unexplained, unexplainedRetries))
		}
		if !backoff.Sleep(ctx, wait) {
			return
		}
	}
}

func (r *reader) noteFailure(ctx context.Context, cause error) {
	refused := errors.Is(cause, errRefused)
	if errors.Is(cause, errUnexplained) {
		r.unexplained++
		refused = r.unexplained > unexplainedRetries
	}
	if refused || r.failures == 1 { // servers end sessions as a matter of course
		r.Log.Warn().Str("integration", r.account.id()).Str("error", r.account.describe(cause)).Msg("cannot read the mailbox; retrying")
	}
	err := r.change(ctx, r.account, func(st *state) { // in any case, so that it does not expire
		if refused {
			st.refuse(r.account, time.Now())
		}
	})
	if refused && err != nil {
		backoff.Sleep(ctx, firstRefusalWait)
	}
}

// follow reads the mailbox until that fails. It returns nil if it may not sign in yet.
func (r *reader) follow(ctx context.Context) error {
	st, err := r.load(ctx, r.account)
	if err != nil || time.Now().Before(st.Refusal.RetryAt) {
		return err
	}
	x, err := r.open(ctx, r.account)
	if err != nil {
		return err
	}
	defer x.close()
	r.unexplained = 0
	for {
		if err := r.read(ctx, x, st); err != nil {
			return err
		}
		r.failures = 0
		if err := x.await(ctx, readEvery); err != nil {
			return err
		}
		if !backoff.Sleep(ctx, readGap) {
			return nil
		}
	}
}

// read reads the new mail of each folder. It updates st as well as the stored state.
func (r *reader) read(ctx context.Context, x *session, st *state) error {
	began := time.Now()
	folders, omitted, err := x.folders(maxFolders)
	if err != nil {
		return err
	}
	keys := collect.Map(folders, folder.key)
	maps.DeleteFunc(st.Folders, func(key string, _ position) bool { return !slices.Contains(keys, key) })
	maps.DeleteFunc(r.resting, func(_ mailKey, until time.Time) bool { return until.Before(began) })
	var hidden []string
	err = eachFolder(folders, func(f folder) error {
		err := r.readFolder(ctx, x, st, f, began)
		if hidesMail(err, st.Folders[f.key()]) {
			hidden = append(hidden, f.name)
		}
		return err
	})
	if err != nil && !denied(err) {
		return err
	}
	if len(hidden) > st.Denied || omitted > st.Omitted {
		r.Log.Warn().Str("integration", r.account.id()).Strs("denied", hidden).Int("beyond_limit", omitted).Msg("skipping folders of the mailbox")
	}
	st.Denied, st.Omitted = len(hidden), omitted
	if err == nil {
		st.ReadAt = began
	}
	return errors.Join(err, r.save(ctx, st, false))
}

func (r *reader) readFolder(ctx context.Context, x *session, st *state, f folder, began time.Time) error {
	from := st.Folders[f.key()]
	s := scan{session: x, folder: f, at: from, horizon: st.horizon(began), resting: r.resting}
	var proven bool
	s.visit = func(m message) error {
		if own, probe := r.account.Own(m.header); own {
			proven = proven || probe && !f.hasSent
			return nil
		}
		err := job.Try(ctx, func() error {
			answers, err := r.visit(ctx, x, m, st.ReadAt.IsZero())
			proven = proven || answers
			return err
		})
		if errors.Is(err, job.ErrPanicked) { // anybody can send mail, so no mail may block those after it
			return fmt.Errorf("%w: %w", errUnreadable, err)
		}
		return err
	}
	s.save = func(at position) error {
		collect.Put(&st.Folders, f.key(), at)
		return r.save(ctx, st, proven)
	}
	err := s.run()
	collect.Put(&st.Folders, f.key(), s.at)
	if len(s.at.Skipped) > len(from.Skipped) {
		r.Log.Warn().Str("integration", r.account.id()).Str("folder", f.name).Interface("uids", s.at.Skipped).
			Msg("skipping mails that cannot be fetched from the mailbox; retrying")
	}
	return err
}

// save stores the progress of a read. proven is set if a mail has shown that replies arrive.
func (r *reader) save(ctx context.Context, st *state, proven bool) error {
	return r.change(ctx, r.account, func(stored *state) {
		stored.Folders, stored.ReadAt = st.Folders, st.ReadAt
		stored.Denied, stored.Omitted = st.Denied, st.Omitted
		stored.Accepted, stored.Refusal = r.account.credentials(), refusal{}
		if proven {
			stored.ProvenAt = time.Now()
		}
	})
}
