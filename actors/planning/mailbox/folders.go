package mailbox

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/emersion/go-imap/v2"

	"github.com/wedsync/wedsync/actors/internal/shorthash"
)

// maxFolders limits the folders of a mailbox, starting with the inbox, archive, junk and trash; if exceeded: the others are not read, with a warning.
const maxFolders = 1000

const inbox = "INBOX"

// folder is a folder in which a reply may be, because it was delivered, filtered or moved there.
type folder struct {
	name      string
	essential bool // the inbox, the archive, junk or trash
	hasSent   bool // it has copies of all mail, even the sent
}

func (f folder) key() string { return shorthash.Of(f.name, hashBytes) }

// position is where the unread part of a folder begins.
type position struct {
	Validity uint32     `json:"validity"`
	Next     imap.UID   `json:"next"`
	Skipped  []imap.UID `json:"skipped,omitempty"` // the mails before Next that could not be fetched
}

func (p position) equal(other position) bool {
	return p.Validity == other.Validity && p.Next == other.Next && slices.Equal(p.Skipped, other.Skipped)
}

// positions has the position of each folder, by its key.
type positions map[string]position

// folders lists the folders to read. Their names are translated, so only their attributes count (RFC 6154). The inbox comes last,
// so that it stays open. omitted is the number of folders beyond the limit.
func (x *session) folders(limit int) (_ []folder, omitted int, err error) {
	c := x.next()
	options := &imap.ListOptions{ReturnSpecialUse: c.Caps().Has(imap.CapSpecialUse) && c.Caps().Has(imap.CapListExtended)}
	listed, err := c.List("", "*", options).Collect()
	if err != nil {
		return nil, 0, fmt.Errorf("list the folders: %w", err)
	}
	var essential, others []folder
	for _, data := range listed {
		is := func(wanted ...imap.MailboxAttr) bool {
			return slices.ContainsFunc(data.Attrs, func(attr imap.MailboxAttr) bool { return slices.Contains(wanted, attr) })
		}
		switch {
		case strings.EqualFold(data.Mailbox, inbox):
		case is(imap.MailboxAttrNoSelect, imap.MailboxAttrNonExistent, imap.MailboxAttrSent, imap.MailboxAttrDrafts):
		case is(imap.MailboxAttrAll, imap.MailboxAttrArchive, imap.MailboxAttrJunk, imap.MailboxAttrTrash):
			essential = append(essential, folder{name: data.Mailbox, essential: true, hasSent: is(imap.MailboxAttrAll)})
		default:
			others = append(others, folder{name: data.Mailbox})
		}
	}
	if slices.ContainsFunc(essential, func(f folder) bool { return f.hasSent }) {
		others = nil // they are only labels, as at Gmail
	}
	all := slices.Concat(essential, others)
	kept := min(len(all), limit-1)
	return append(all[:kept], folder{name: inbox, essential: true}), len(all) - kept, nil
}

// eachFolder calls read for each folder, even if the server denies one. That is an error only for an essential folder, because
// servers also list calendars and other people's folders.
func eachFolder(all []folder, read func(folder) error) (failed error) {
	for _, f := range all {
		switch err := read(f); {
		case err == nil:
		case !denied(err):
			return err
		case f.essential:
			failed = err
		}
	}
	return failed
}

// denied reports whether the server has refused a command. The session is then still usable.
func denied(err error) bool { return errors.As(err, new(*imap.Error)) }

// hidesMail reports whether the server has denied a folder in which the mailbox's owner may have mail. That is not so if the folder has
// just been deleted, or is someone else's and has never been read.
func hidesMail(err error, at position) bool {
	status, ok := errors.AsType[*imap.Error](err)
	if !ok || status.Code == imap.ResponseCodeNonExistent {
		return false
	}
	return status.Code != imap.ResponseCodeNoPerm || at.Validity != 0
}

// end returns the position after a folder's last mail. It opens the inbox, because STATUS may be stale for the open folder.
func (x *session) end(f folder) (position, error) {
	if f.name == inbox {
		return x.examine(f)
	}
	status, err := x.next().Status(f.name, &imap.StatusOptions{UIDNext: true, UIDValidity: true}).Wait()
	if err != nil {
		return position{}, fmt.Errorf("check a folder: %w", err)
	}
	return position{Validity: status.UIDValidity, Next: status.UIDNext}, nil
}

// examine opens a folder read-only, and returns the position after its last mail.
func (x *session) examine(f folder) (position, error) {
	opened, err := x.next().Select(f.name, &imap.SelectOptions{ReadOnly: true}).Wait()
	if err != nil {
		return position{}, fmt.Errorf("open a folder: %w", err)
	}
	x.count.Store(opened.NumMessages)
	return position{Validity: opened.UIDValidity, Next: opened.UIDNext}, nil
}
