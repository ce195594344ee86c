package mailbox

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

const (
	// staleAfter is how long a mailbox may go unread before the pages warn.
	staleAfter = 15 * time.Minute
	// loadTimeout keeps a page from waiting for the log. A mailbox cannot be read without the log either.
	loadTimeout = 2 * time.Second
)

// Unheard returns why the replies to the mails of an agency, or of the installation, may not arrive. It returns nil if they
// do, or if no mail account is set up.
func (s *Service) Unheard(ctx context.Context, agency string) *readiness.Unheard {
	settings := s.Registry.Settings.Of(agency)
	for _, id := range settings.Accounts {
		entry, ok := s.Registry.Lookup(id)
		if !ok || entry.MailAccount() == "" || entry.Integration.Disabled {
			continue
		}
		if entry, ok = s.Registry.Lookup(entry.MailAccount()); !ok {
			continue
		}
		if kind, st := s.check(ctx, entry, settings.ReplyTo); kind != "" {
			return st.explain(kind, entry.Integration.ID, time.Now())
		}
	}
	return nil
}

// check returns the kind of an account's problem, or "". The state is empty if the account has none.
func (s *Service) check(ctx context.Context, entry *registry.Entry, replyTo string) (kind string, st *state) {
	st = &state{}
	conn, _ := entry.Connection()
	c, ok := conn.(connection)
	switch {
	case !ok: // it sends nothing, which each row shows
		return "", st
	case replyTo != "" && !receivesFor(c, replyTo):
		return readiness.UnheardRedirected, st
	case c.Mailbox() == nil && c.AcceptsPostedMail():
		return "", st
	case c.Mailbox() == nil:
		return readiness.UnheardNoMailbox, st
	}
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	st, err := s.load(ctx, &account{c, entry})
	if err != nil {
		return readiness.UnheardUnread, st
	}
	kind = st.problem(time.Now())
	return kind, st
}

func receivesFor(c connection, to string) bool {
	box := c.Mailbox()
	return box != nil && (address.Same(to, box.Address) || address.Same(to, box.Username))
}

// problem returns a kind of readiness.Unheard, or "".
func (st *state) problem(now time.Time) string {
	last := st.ReadAt
	if last.IsZero() { // the first read may be under way
		last = st.ProvenAt
	}
	switch {
	case st.Refusal.Count > 0:
		return readiness.UnheardRefused
	case !last.IsZero() && now.Sub(last) > staleAfter, st.skipped()+st.Denied+st.Omitted > 0:
		return readiness.UnheardUnread
	case st.ProvenAt.IsZero():
		return readiness.UnheardUntested
	}
	return ""
}

// explain describes a problem in words for a planner.
func (st *state) explain(kind, account string, now time.Time) *readiness.Unheard {
	u := &readiness.Unheard{Kind: kind, Account: account, ReadAt: st.ReadAt.UTC().Truncate(time.Second)}
	const missing = "replies, calendar answers and returned mails may be missing here."
	const retest = "Check your inbox yourself until the mail account in Settings passes its test."
	switch u.Kind {
	case readiness.UnheardNoMailbox:
		u.Detail = "Your mailbox is not connected, so replies, calendar answers and returned mails do not appear here."
		u.Remedy = "Check your inbox yourself, or connect it."
	case readiness.UnheardRedirected:
		u.Detail = "Replies go to your reply address, so they do not appear here."
		u.Remedy = "Check that inbox yourself, or remove the reply address in Settings."
	case readiness.UnheardUntested:
		u.Detail, u.Remedy = "No test mail has come back to your mailbox, so "+missing, retest
	case readiness.UnheardRefused:
		u.Detail, u.Remedy = "Your mail provider does not let wedsync sign in to your mailbox, so "+missing, retest
	case readiness.UnheardUnread:
		u.Detail, u.Remedy = "Your mailbox has not been read "+span(u.ReadAt, now)+", so "+missing, retest
		stale := !st.ReadAt.IsZero() && now.Sub(st.ReadAt) > staleAfter
		if what, remedy := st.gap(); what != "" && !stale {
			u.Detail, u.Remedy = what+", so "+missing, remedy
		}
	}
	return u
}

// gap says what the last read has skipped, if anything.
func (st *state) gap() (what, remedy string) {
	const check = "Check your recent mail yourself. wedsync keeps trying, and its log says which folder is affected."
	switch {
	case st.skipped() > 0:
		return fmt.Sprintf("%d of the mails in your mailbox could not be read", st.skipped()), check
	case st.Denied > 0:
		return fmt.Sprintf("%d of the folders in your mailbox could not be read", st.Denied), check
	case st.Omitted > 0:
		return fmt.Sprintf("Only %d of the %d folders in your mailbox are read", maxFolders, maxFolders+st.Omitted), "Merge the folders that you no longer need."
	}
	return "", ""
}

func span(since, now time.Time) string {
	switch d := now.Sub(since); {
	case since.IsZero():
		return "lately"
	case d < 2*time.Hour:
		return fmt.Sprintf("for %d minutes", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("for %d hours", d/time.Hour)
	default:
		return fmt.Sprintf("for %d days", d/(24*time.Hour))
	}
}
