package season_test

import (
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A messageKind is a row of the table.
type messageKind struct {
	name      string
	outcome   string // the constant of outreach.Kind
	says      string // a pattern that shows that the right message is being judged
	features  featureSet
	toPlanner bool
	prepare   func(*scene) // runs before the rule is imposed; may be nil
	cause     func(*scene)
	except    exceptions
}

// exceptions has, by the name of a rule, what the documentation promises instead.
type exceptions map[string]func(*scene)

var messageKinds = []messageKind{
	{
		name: "introduction", outcome: "Introduction", says: `^.*Lindqvist.*Wedding details`, cause: (*scene).bookAnother,
		except: exceptions{"filter": (*scene).isWithheld},
	},
	{
		name: "several weddings", outcome: "Introduction", says: `(?s)Lindqvist.*Moreau|Moreau.*Lindqvist`, cause: (*scene).bookTwo,
		except: exceptions{"filter": (*scene).isWithheld},
	},
	{name: "routed", outcome: "Change", says: `Ceremony: 16:00 \(was 15:00\)`, cause: (*scene).moveCeremony},
	{name: "passed on", outcome: "Change", says: `Ceremony: 16:00 \(was 15:00\)`, cause: (*scene).publishElsewhere},
	{
		name: "digest", outcome: "Change", says: `Ceremony: 16:00 \(was 15:00\)`, prepare: (*scene).useDigest, cause: (*scene).moveTwice,
		except: exceptions{"filter": (*scene).hasBothMoves},
	},
	{
		name: "delay", outcome: "Delay", says: `20 minutes late`, cause: (*scene).runLate,
		except: exceptions{"quiet hours": (*scene).arrivesAtNight},
	},
	{
		name: "cancellation", outcome: "Change", says: `Wedding cancelled`, cause: (*scene).cancel,
		except: exceptions{"budget": (*scene).arrives},
	},
	{
		name: "correction", outcome: "Correction", says: `^.*Old Mill`, prepare: (*scene).enterTwin, cause: (*scene).mergeTwin,
	},
	{
		name: "calendar", outcome: "Calendar", says: `^.*\. Calendar update`, prepare: (*scene).addMobile, cause: (*scene).runLate,
		except: exceptions{"slo": (*scene).doesNotCount},
	},
	{
		name: "reminder", outcome: "Reminder", says: `^.*\. Reminder`, features: featureSet{reminders}, cause: (*scene).settle,
		except: exceptions{"slo": (*scene).doesNotCount},
	},
	{
		name: "removal", outcome: "Removal", says: `no longer needed`, cause: (*scene).remove,
		except: exceptions{"budget": (*scene).arrives, "link": (*scene).hasNoLink},
	},
	{
		name: "replay", outcome: "Change", says: `Ceremony: 16:00 \(was 15:00\)`, prepare: (*scene).refuseChange, cause: (*scene).replay,
		except: exceptions{"quiet hours": (*scene).arrivesAtNight, "slo": (*scene).doesNotCount, "filter": (*scene).isWithheld},
	},
	{
		name: "backfill", outcome: "Change", says: `Ceremony: 16:00 \(was 15:00\)`, prepare: (*scene).refuseChange, cause: (*scene).backfill,
		except: exceptions{"quiet hours": (*scene).arrivesAtNight, "slo": (*scene).doesNotCount, "filter": (*scene).isWithheld},
	},
	{
		name: "call", outcome: "Call", says: `(?i)call Ada`, features: featureSet{reminders}, toPlanner: true, cause: (*scene).staySilent,
		except: exceptions{ // whatever keeps messages from her must not keep this one from the planner
			"unsubscribing": (*scene).arrives, "quiet hours": (*scene).arrives,
			"transform": (*scene).arrives, "budget": (*scene).arrives, "link": (*scene).hasNoLink,
		},
	},
}

func (s *scene) bookAnother() { s.book("Lindqvist", "Lake House") }

func (s *scene) bookTwo() {
	s.bookAnother()
	s.book("Moreau", "Town Hall")
}

func (s *scene) patch(change object) {
	s.call("PATCH "+s.path(), change).ok()
	s.advance(time.Minute)
}

func (s *scene) moveCeremony() { s.patch(object{"start": s.start.Add(time.Hour)}) }

func (s *scene) moveTwice() {
	s.patch(object{"start": s.start.Add(2 * time.Hour)})
	s.moveCeremony()
}

// hasBothMoves expects a message for each change of moveTwice, because a wedding's repairs do not wait for a digest.
func (s *scene) hasBothMoves() {
	all := s.caused()
	s.require(len(all) == 2, "%d messages have arrived instead of 2", len(all))
	s.require(strings.Contains(all[1][0].text, "Ceremony: 16:00 (was 17:00)"), "the second move has not arrived")
}

func (s *scene) cancel() { s.patch(object{"status": "cancelled"}) }

func (s *scene) publishElsewhere() {
	payload := object{"coupleId": s.wedding, "ceremonyTime": s.start.Add(time.Hour)}
	s.call("POST /api/channels/couple:updates:"+s.wedding+"/publish", object{"type": "timeline.updated", "payload": payload}).ok()
}

func (s *scene) useDigest() {
	s.target["digest"] = object{"window": "1h"}
	s.saveMapping()
}

func (s *scene) runLate() { s.call("PUT "+s.path()+"/delay", object{"minutes": 20}).ok() }

func (s *scene) enterTwin() { s.twin = s.book("Okafor", "Lake House") }

func (s *scene) mergeTwin() { s.call("POST "+s.path()+"/merge", object{"duplicate": s.twin}).ok() }

// addMobile gives her an SMS account of her own, to which no rule of the scene applies.
func (s *scene) addMobile() {
	in, secrets := s.texts.Integration("sms-" + s.id)
	in.Owner = map[string]string{"supplierId": s.id}
	s.connect(in, secrets)
	s.route(s.her(), object{"integration": in.ID})
}

func (s *scene) remove() { s.call("DELETE "+s.path()+"/participants/ada", nil).ok() }

func (s *scene) refuseChange() {
	defer s.mail.Faults().Add(vendors.Fault{Status: smtpMailboxFull, Code: "mailbox full"})()
	s.moveCeremony()
}

func (s *scene) replay() { s.call("POST /api/dead-letters/replay", object{"integration": s.id}).ok() }

func (s *scene) backfill() {
	s.call("POST /api/integrations/"+s.id+"/backfill", object{"since": "3h"}).ok()
}

func (s *scene) staySilent() { s.advance(18 * time.Hour) }
