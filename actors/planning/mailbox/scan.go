package mailbox

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

const (
	batchSize   = 100      // headers in one response
	headerBytes = 64 << 10 // size of the header of a mail or a part; if exceeded: only its start is read
	mailBytes   = 3 << 20  // size of a mail; if exceeded: only its start is read. Its words come before its attachments.

	partsAsked = 5 // of each multipart
	partDepth  = 3
)

// deliveryPrefix begins the Message-ID and the reference of each mail from wedsync.
const deliveryPrefix = "dlv_"

// maxSkipped limits the mails in one folder that cannot be fetched; if exceeded: later mail in it waits until some can be, with a warning.
const maxSkipped = 500

// restFor is how long a mail is left alone after it has ended two sessions.
const restFor = 10 * time.Minute

var (
	// errUnreadable marks the errors that one mail may have caused.
	errUnreadable = errors.New("cannot read a mail")
	// errOmitted means that the server has left a mail out of its response. The session is still usable.
	errOmitted = fmt.Errorf("%w: %w", errUnreadable, &imap.Error{Type: imap.StatusResponseTypeNo, Text: "the response does not have it"})
)

// message is a mail in the open folder.
type message struct {
	uid     imap.UID
	header  mail.Header
	head    []byte    // the header as it was sent
	arrived time.Time // zero if it is not known
	quotes  bool      // the server has found a delivery's ID in its body
}

// restingMails says until when mails are not fetched. Some servers hang up when they are asked for a damaged mail.
type restingMails map[mailKey]time.Time

type mailKey struct {
	folder string
	uid    imap.UID
}

// scan is one read of a folder.
type scan struct {
	*session
	folder  folder
	at      position  // all mails before it have been visited, except the skipped ones
	horizon time.Time // mail that has arrived earlier is ignored
	resting restingMails
	visit   func(message) error
	save    func(position) error // called after mails have been visited or skipped
}

// run visits the mails that were skipped earlier, and then the new ones.
func (s *scan) run() error {
	end, err := s.end(s.folder)
	if err != nil || end.equal(s.at) {
		return err
	}
	if s.folder.name != inbox {
		if end, err = s.examine(s.folder); err != nil {
			return err
		}
	}
	if end.Validity != s.at.Validity { // the old UIDs mean nothing
		s.at = position{Validity: end.Validity, Next: 1}
	}
	wanted := imap.UIDSetNum(s.at.Skipped...)
	wanted.AddRange(max(s.at.Next, 1), 0)
	// SINCE ignores times and zones.
	found, err := s.next().UIDSearch(&imap.SearchCriteria{UID: []imap.UIDSet{wanted}, Since: s.horizon.AddDate(0, 0, -2)}, nil).Wait()
	if err != nil {
		return fmt.Errorf("search a folder: %w", err)
	}
	uids, _ := found.All.(imap.UIDSet)
	s.at.Skipped = collect.Filter(s.at.Skipped, uids.Contains)
	if err := s.retry(s.at.Skipped); err != nil {
		return err
	}
	for batch := firstUIDs(uids, s.at.Next); len(batch) > 0; batch = firstUIDs(uids, s.at.Next) {
		if len(s.at.Skipped) >= maxSkipped {
			return nil
		}
		if err := s.readNew(batch); err != nil {
			return err
		}
	}
	s.at.Next = max(s.at.Next, end.Next)
	return nil
}

// readNew moves the position past a batch. If one mail fails, the rest are skipped with it and then tried separately.
func (s *scan) readNew(batch []imap.UID) error {
	visited, failure := s.visitAll(batch)
	if failure != nil && !errors.Is(failure, errUnreadable) {
		return failure
	}
	s.at.Next = batch[len(batch)-1] + 1
	s.at.Skipped = slices.Concat(s.at.Skipped, batch[visited:])
	if err := s.save(s.at); err != nil {
		return err
	}
	if denied(failure) {
		return s.retry(batch[visited:])
	}
	return failure
}

// retry visits skipped mails one at a time.
func (s *scan) retry(uids []imap.UID) error {
	for _, uid := range uids {
		key := mailKey{s.folder.name, uid}
		if time.Now().Before(s.resting[key]) {
			continue
		}
		_, err := s.visitAll([]imap.UID{uid})
		switch {
		case denied(err):
			continue
		case err == nil:
			s.at.Skipped = collect.Filter(s.at.Skipped, func(other imap.UID) bool { return other != uid })
			err = s.save(s.at)
		case errors.Is(err, errUnreadable):
			s.resting[key] = time.Now().Add(restFor)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// firstUIDs returns the next batch of a set. A search for "N:*" also finds the last mail if that is before N.
func firstUIDs(set imap.UIDSet, from imap.UID) (batch []imap.UID) {
	for _, r := range set {
		for uid := max(r.Start, from); uid <= min(r.Stop, math.MaxUint32-1) && len(batch) < batchSize; uid++ {
			batch = append(batch, uid)
		}
	}
	return batch
}

// visitAll visits mails in order until one fails, and returns how many it has finished.
func (s *scan) visitAll(batch []imap.UID) (int, error) {
	mails, err := s.fetch(imap.UIDSetNum(batch...), section(imap.PartSpecifierHeader, nil, headerBytes))
	if err != nil {
		return 0, err
	}
	// A gateway may return a mail without any mark in the header. Servers search differently, so this only adds to what headers say.
	found, err := s.next().UIDSearch(&imap.SearchCriteria{UID: []imap.UIDSet{imap.UIDSetNum(batch...)}, Body: []string{deliveryPrefix}}, nil).Wait()
	if err != nil && !denied(err) {
		return 0, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	quoting, _ := found.All.(imap.UIDSet)
	for i, uid := range batch {
		fetched := collect.First(mails, func(m *imapclient.FetchMessageBuffer) bool { return m.UID == uid })
		if fetched == nil || len(fetched.BodySection[0].Bytes) == 0 {
			return i, errOmitted
		}
		m := message{uid: uid, head: fetched.BodySection[0].Bytes, quotes: quoting.Contains(uid)}
		m.header = parseHeader(m.head)
		m.arrived = arrival(fetched.InternalDate, m.header)
		if !m.arrived.IsZero() && m.arrived.Before(s.horizon) {
			continue
		}
		if err := s.visit(m); err != nil {
			return i, err
		}
	}
	return len(batch), nil
}

// arrival returns when a mail has arrived. It also asks the newest Received field, because a migration may reset the stored date.
func arrival(stored time.Time, header mail.Header) time.Time {
	trace := header.Get("Received")
	received, err := mail.ParseDate(strings.TrimSpace(trace[strings.LastIndexByte(trace, ';')+1:]))
	if err == nil && (stored.IsZero() || received.Before(stored)) {
		return received
	}
	return stored
}

// parseHeader returns an empty header if it is damaged.
func parseHeader(raw []byte) mail.Header {
	m, err := mail.ReadMessage(bytes.NewReader(append(slices.Clip(raw), "\r\n\r\n"...)))
	if err != nil {
		return mail.Header{}
	}
	return m.Header
}

// anyPart reports whether the header of a mail, or of a part within it, is wanted. path locates the part that has the given header.
// It reports true if the server cannot say.
//
// It avoids BODYSTRUCTURE, because servers send invalid ones, which end the connection.
func (x *session) anyPart(uid imap.UID, path []int, header mail.Header, wanted func(mail.Header) bool) (bool, error) {
	if wanted(header) {
		return true, nil
	}
	if len(path) == partDepth || !strings.HasPrefix(strings.ToLower(header.Get("Content-Type")), "multipart/") {
		return false, nil
	}
	var sections []*imap.FetchItemBodySection
	for i := range partsAsked {
		sections = append(sections, section(imap.PartSpecifierMIME, append(slices.Clip(path), i+1), headerBytes))
	}
	mails, err := x.fetch(imap.UIDSetNum(uid), sections...)
	if denied(err) || err == nil && len(mails) == 0 { // it may object to the parts that do not exist
		return true, nil
	}
	if err != nil {
		return false, err
	}
	for _, part := range mails[0].BodySection {
		if len(part.Section.Part) != len(path)+1 {
			continue
		}
		if found, err := x.anyPart(uid, part.Section.Part, parseHeader(part.Bytes), wanted); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// whole returns the start of a mail.
func (x *session) whole(uid imap.UID) ([]byte, error) {
	mails, err := x.fetch(imap.UIDSetNum(uid), section(imap.PartSpecifierNone, nil, mailBytes))
	if err != nil {
		return nil, err
	}
	if len(mails) == 0 || len(mails[0].BodySection[0].Bytes) == 0 {
		return nil, errOmitted
	}
	return mails[0].BodySection[0].Bytes, nil
}

// section names the first bytes of a part, which are fetched without marking the mail as read.
func section(specifier imap.PartSpecifier, path []int, size int64) *imap.FetchItemBodySection {
	return &imap.FetchItemBodySection{Specifier: specifier, Part: path, Peek: true, Partial: &imap.SectionPartial{Size: size}}
}

// fetch returns the mails that still exist, each with at least one section.
func (x *session) fetch(uids imap.UIDSet, sections ...*imap.FetchItemBodySection) ([]*imapclient.FetchMessageBuffer, error) {
	mails, err := x.next().Fetch(uids, &imap.FetchOptions{UID: true, InternalDate: true, BodySection: sections}).Collect()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return slices.DeleteFunc(mails, func(m *imapclient.FetchMessageBuffer) bool { return len(m.BodySection) == 0 }), nil
}
