package privacy

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type eraseInput struct {
	ID   string `path:"id" minLength:"1" maxLength:"128" doc:"The wedding id, as it appears in events."`
	Body struct {
		DryRun bool `json:"dryRun,omitempty" doc:"Counts the data without erasing it."`
	}
}

type erasePersonInput struct {
	Body struct {
		Person string `json:"person" minLength:"1" maxLength:"254" doc:"An email address, or a phone number with its country code." example:"+33 6 12 34 56 78"`
		Agency string `json:"agency,omitempty" doc:"Limits the request to what this agency holds. Default: the API key's agency, or else the whole installation."`
		DryRun bool   `json:"dryRun,omitempty" doc:"Counts the data without erasing it."`
	}
}

// ofWedding counts the stored items about a wedding or a person.
type ofWedding struct {
	eraser.Erased
	Weddings  int    `json:"weddings,omitempty" doc:"The couple's wedding, what suppliers outside it have stated about it, and other weddings that mention the subject."`
	Contacts  int    `json:"contacts,omitempty" doc:"The couple's contact, or the contacts that have the person's address."`
	Calendars int    `json:"calendars,omitempty" doc:"Matching weddings in the calendars that suppliers and couples subscribe to."`
	Portal    int    `json:"portal,omitempty" doc:"Matching portal sessions, links, calendar URLs, lists of channels and addresses that await a code."`
	Rows      uint64 `json:"rows" doc:"Matching rows in ClickHouse. They are anonymized, not deleted."`
}

type erasedWedding struct {
	DryRun    bool        `json:"dryRun"`
	Analytics bool        `json:"analytics" doc:"Whether ClickHouse is available. Without it, the wedding's records in the log are also removed."`
	Removed   ofWedding   `json:"removed"`
	Left      ofWedding   `json:"left" doc:"The data found by a second search after the erasure. If any count is above zero, new data is still arriving; erase again."`
	Settings  []named     `json:"settings" doc:"Settings that mention the wedding or person. They are kept until an admin changes or deletes them, except the planner's stored addresses."`
	Elsewhere []elsewhere `json:"elsewhere" doc:"Other places that may have data which an erasure cannot remove."`
}

// eraseTimeout is long because an erasure scans the whole log.
const eraseTimeout = 10 * time.Minute

func (svc *Service) eraseWedding(ctx context.Context, in *eraseInput) (*erasedWedding, error) {
	if err := op.RequirePlanner(ctx, coversAllOwners); err != nil {
		return nil, err
	}
	return svc.erase(ctx, erasure.Erase{Wedding: in.ID, Only: in.Body.DryRun})
}

func (svc *Service) erasePerson(ctx context.Context, in *erasePersonInput) (*erasedWedding, error) {
	what, err := svc.personRequest(ctx, in.Body.Person, in.Body.Agency)
	if err != nil {
		return nil, err
	}
	what.Only = in.Body.DryRun
	return svc.erase(ctx, what)
}

func (svc *Service) auditErasure(ctx context.Context, what erasure.Erase, r ofWedding, err error) {
	action, target := "wedding.erase", pseudonym(what.Wedding)
	if what.Person != "" {
		action, target = "person.erase", "a person" // a hashed phone number could be found by brute force
	}
	svc.cfg.Audit.Record(ctx, op.AgencyOrNone(what.Agency), action, target, fmt.Sprintf("%d events, %d deliveries, %d dead letters, %d of profiles, %d records, %d rows",
		r.Events, r.Deliveries, r.DeadLetters, r.Clients, r.Records, r.Rows), err)
}

func (svc *Service) erase(ctx context.Context, what erasure.Erase) (_ *erasedWedding, err error) {
	who, err := svc.subjectsOf(ctx, &what)
	if err != nil {
		return nil, err
	}
	out := erasedWedding{DryRun: what.Only}
	if !what.Only {
		defer func() { svc.auditErasure(ctx, what, out.Removed, err) }()
	}
	if err := checkErasable(ctx, who); err != nil {
		return nil, err
	}
	if !what.Only { // first, so that no further message is sent to her
		if err := svc.eraseAddresses(ctx, who); err != nil {
			return nil, err
		}
	}
	counted := &out.Removed
	if what.Only {
		counted = &out.Left
	}
	what.Records = svc.cfg.Analytics() == nil
	// The portal is searched first, because it needs the events to identify calendar entries from earlier releases.
	if err := svc.searchPortal(ctx, who, counted, !what.Only, nil); err != nil {
		return nil, err
	}
	finish := sync.OnceValue(func() error { return svc.finishErasure(ctx, who, &out) })
	what.Finish = func(context.Context) error { return finish() }
	what.CountWeddings = func(removed, left int) { out.Removed.Weddings, out.Left.Weddings = removed, left }
	if out.Removed.Erased, out.Left.Erased, err = svc.cfg.Engine.Erase(ctx, what); err != nil {
		return nil, err
	}
	if err := finish(); err != nil { // another engine may not call Finish
		return nil, err
	}
	// Contacts go last, because their addresses identify the person in weddings.
	if counted.Contacts, err = svc.cfg.Contacts.Find(ctx, who, !what.Only, nil); err != nil {
		return nil, err
	}
	if !what.Only {
		if err := svc.cfg.Responses.Erase(ctx, who...); err != nil {
			return nil, err
		}
		if err := svc.recopyWeddings(ctx, what); err != nil { // the copy is derived from everything above
			return nil, problem.New(problem.AnalyticsFailed, "the data was erased, but not from ClickHouse's copy of the weddings; run the erasure again").Because(err)
		}
	}
	out.Settings, out.Elsewhere = svc.settingsOf(ctx, who), outOfReach(who, svc.cfg.Now(), out.Analytics)
	return &out, nil
}

// recopyWeddings brings ClickHouse's copy of the weddings up to date after an erasure.
func (svc *Service) recopyWeddings(ctx context.Context, what erasure.Erase) error {
	s := svc.cfg.Analytics()
	if s == nil {
		return nil
	}
	return s.RecopyWeddings(ctx, svc.cfg.Weddings.ChangesForAnalytics(what.Subject))
}

// finishErasure erases or counts the data in the portal and in ClickHouse, after the events are erased.
func (svc *Service) finishErasure(ctx context.Context, who subjects, out *erasedWedding) (err error) {
	if before := out.Removed.Calendars + out.Removed.Portal; !out.DryRun {
		// The portal may have stored more while the events were being erased.
		if err = svc.searchPortal(ctx, who, &out.Removed, true, nil); err == nil && out.Removed.Calendars+out.Removed.Portal != before {
			err = svc.searchPortal(ctx, who, &out.Left, false, nil)
		}
		if err != nil {
			return err
		}
	}
	s := svc.cfg.Analytics() // check again: ClickHouse may have started and received records since
	switch out.Analytics = s != nil; {
	case s == nil:
	case out.DryRun && len(who) == 1:
		out.Left.Rows, err = s.Identified(ctx, who[0])
	case out.DryRun:
		err = who.search(ctx, s.DataOf, func(string, []byte) { out.Left.Rows++ })
	default:
		for _, one := range who {
			removed, left, failed := s.Erase(ctx, one)
			out.Removed.Rows, out.Left.Rows, err = out.Removed.Rows+removed, out.Left.Rows+left, errors.Join(err, failed)
		}
	}
	if err != nil {
		return problem.New(problem.AnalyticsFailed, "the data was erased from the log, but not from ClickHouse; run the erasure again").Because(err)
	}
	return nil
}

// pseudonym returns a random salt and the SHA-256 of the salt and a wedding id. An admin who knows the id can
// find its erasure in the audit log, but the log does not reveal the id.
func pseudonym(id string) string {
	salt := rand.Text()
	sum := sha256.Sum256([]byte(salt + id))
	return salt + ":" + hex.EncodeToString(sum[:])
}
