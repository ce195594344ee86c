package demo

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// supplier is a participant who gets mail. The ID is also the role.
type supplier struct{ id, name string }

func (p supplier) address() string { return p.id + "@suppliers.test" }

// confirmations is scene 4. The date changes once more, and each supplier must answer.
func (s *stage) confirmations() {
	const id = "demo-date-6"
	florist, baker, dj, band := supplier{"florist", "Flora"}, supplier{"baker", "Basile"}, supplier{"dj", "Dino"}, supplier{"band", "Billie"}
	s.book(baker, florist, dj, band)
	defer s.Vendors.Email.Faults().Add(vendors.Fault{Stage: "rcpt", Contains: baker.address(), Status: 550, Code: "no such mailbox"})()

	s.story.begin("Amélie moves the wedding to 9 September. Four suppliers get a mail")
	s.publish(milestone, "wedding.date_changed", id, s.moved(6))
	reply := func(who supplier, message func(vendors.Receipt) bool, nth int, button, state, story string) {
		s.answer(s.Receipts.await(s.Ctx, who.name+" gets a message", nth, message)[nth-1], button)
		s.checkRow(who, "to be "+state, func(r row) bool { return r.State == state })
		s.story.step("%s", story)
	}
	s.awaitAsked(florist)
	reply(florist, mailTo(florist.address()), 1, "confirm", "confirmed", `Flora opens her link and presses "Got it"`)
	reply(baker, isSMS, 1, "confirm", "confirmed", "Basile's mail bounces, so he gets an SMS and confirms there")
	reply(band, mailTo(band.address()), 1, "decline", "declined", "Billie cannot make it")
	reply(dj, mailTo(dj.address()), 2, "confirm", "confirmed", "Dino overlooks the mail, and confirms when he gets the reminder")
	s.notices.await(s.Ctx, "the planner hears of the decline", 1, func(e event.Event) bool { return e.Type == event.WeddingDeclined })
	for _, to := range []system{crm, phone, slack, guests} { // the systems of scene 3 get the change too
		s.delivered(to, id)
	}
	s.story.step("The planner sees it live: 3 of 4 have confirmed, and the band must be replaced")
	s.awaitLastNotice(s.dated("YYYY-09-09"))
	s.replyInWords(baker)
}

// awaitAsked waits until the wedding knows that a supplier has the question. The demo could answer sooner than that, unlike a
// person, and the question would then not be recorded.
func (s *stage) awaitAsked(p supplier) {
	s.Until(p.name+" has been asked", 10*time.Millisecond, func() bool {
		return slices.ContainsFunc(s.rows("/api/weddings/"+coupleID), func(r row) bool { return r.ID == p.id && !r.AskedAt.IsZero() })
	})
}

// awaitLastNotice waits until the planner's notices about a date have been routed. The studio never answers, so she is asked to
// call it at about the time of Dino's reminder. If her account were connected before that, she would get a further mail.
func (s *stage) awaitLastNotice(date string) {
	s.notices.await(s.Ctx, "the planner is asked to call the studio", 1, func(e event.Event) bool {
		var n event.PlannerNotice
		if e.Type != event.WeddingCallNeeded || json.Unmarshal(e.Payload, &n) != nil {
			return false
		}
		return n.Participant == studioOwner && strings.HasPrefix(n.CeremonyTime, date)
	})
	s.Until("the planner's notices are routed", 100*time.Millisecond, func() bool {
		type shard struct{ RouteLag int }
		var status struct{ Log struct{ Shards []shard } }
		s.call(http.MethodGet, "/api/status", nil, &status)
		return !slices.ContainsFunc(status.Log.Shards, func(one shard) bool { return one.RouteLag > 0 })
	})
}

// replyInWords has a supplier who has confirmed send an SMS, and follows it to the planner.
func (s *stage) replyInWords(p supplier) {
	const text = "Our oven broke. Can the cake come at 6?"
	if s.Planner != "" {
		s.connect(s.Vendors.Email.Integration(PlannerAccount))
	}
	s.story.begin("%s replies by SMS: %q", p.name, text)
	sent := must.Get(s.Vendors.SMS.Send(s.Ctx, s.Node.URL+"/api/webhooks/sms/"+p.id+"-sms", vendors.Webhook{Type: "message", Data: map[string]any{"Body": text}}))[0]
	if sent.Status >= http.StatusMultipleChoices {
		must.Failf("the SMS webhook got status %d: %s", sent.Status, sent.Body)
	}
	s.notices.await(s.Ctx, "the planner hears of the reply", 1, func(e event.Event) bool { return e.Type == event.WeddingReplied })
	s.checkRow(p, fmt.Sprintf("to need attention for %q", text), func(r row) bool {
		return r.NeedsAttention && len(r.Remarks) == 1 && r.Remarks[0].Text == text
	})
	s.story.step("His words are on his row, which needs attention until the planner has read them")
	if s.Planner != "" {
		s.Receipts.await(s.Ctx, "the planner gets the reply by mail", 1, func(r vendors.Receipt) bool {
			return mailTo(s.Planner)(r) && strings.Contains(unfolded(r), text)
		})
		s.story.step("The planner also gets them at %s, without a mapping", s.Planner)
	}
}

// unfolded returns a message's body without the line breaks that quoted-printable adds.
func unfolded(r vendors.Receipt) string { return strings.ReplaceAll(string(r.Body), "=\r\n", "") }

// book makes suppliers participants of the wedding, and maps date changes to their mail. The first one also has a phone,
// which gets only cancellations and reminders.
func (s *stage) book(team ...supplier) {
	var mailboxes []string
	for _, p := range team {
		in, secrets := s.mailbox(p)
		s.connect(in, secrets)
		mailboxes = append(mailboxes, in.ID)
	}
	sms, secrets := s.Vendors.SMS.Integration(team[0].id + "-sms")
	sms.Owner, sms.Channel = map[string]string{"supplierId": team[0].id}, "supplier:dashboard:{supplierId}" // replies need a channel
	s.connect(sms, secrets)
	s.route("team", "journey:milestone:{coupleId}", "wedding.date_changed", mailboxes...)
	s.route("team-sms", "journey:milestone:{coupleId}", "wedding.cancelled", sms.ID)
	for _, p := range team { // last, because a newcomer who waits for the change until a reminder is due gets an introduction too
		s.call(http.MethodPut, "/api/weddings/"+coupleID+"/participants/"+p.id, map[string]string{"name": p.name, "role": p.id}, nil)
	}
}

// mailbox returns the integration that sends mail to a supplier.
func (s *stage) mailbox(p supplier) (event.Integration, event.Secrets) {
	in, secrets := s.Vendors.Email.Integration(p.id + "-email")
	var settings map[string]any
	must.Do(json.Unmarshal(in.Settings, &settings))
	settings["to"] = p.address()
	in.Settings, in.Owner = must.Get(json.Marshal(settings)), map[string]string{"supplierId": p.id}
	return in, secrets
}

func mailTo(address string) func(vendors.Receipt) bool {
	return func(r vendors.Receipt) bool { return r.Taken && slices.Contains(r.Header["Delivered-To"], address) }
}

func isSMS(r vendors.Receipt) bool { return r.Taken && r.Vendor == "sms" }

var (
	linkPath     = regexp.MustCompile(`/c/[\w-]+\.[\w-]+`)
	versionField = regexp.MustCompile(`name="version" value="(\d+)"`)
)

// answer opens the link in a message and presses one of the page's buttons.
func (s *stage) answer(message vendors.Receipt, button string) {
	text := unfolded(message)
	if isSMS(message) {
		text, _ = url.QueryUnescape(text)
	}
	link := linkPath.FindString(text)
	if link == "" {
		must.Failf("the message has no link: %.2000s", text)
	}
	page := s.visit(http.MethodGet, link, nil)
	version := versionField.FindStringSubmatch(page)
	if version == nil {
		must.Failf("the page has no form: %s", page)
	}
	s.visit(http.MethodPost, link, url.Values{"version": {version[1]}, "answer": {button}})
}

// visit requests a page as a browser does, without an API key.
func (s *stage) visit(method, path string, form url.Values) string {
	req := must.Get(http.NewRequestWithContext(s.Ctx, method, s.Node.URL+path, strings.NewReader(form.Encode())))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp := must.Get(s.Node.HTTP.Do(req))
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		must.Failf("the confirmation page responded to %s with status %d", method, resp.StatusCode)
	}
	return string(must.Get(io.ReadAll(resp.Body)))
}

// row is a supplier's row in the planner's table.
type row struct {
	ID, State      string
	AskedAt        time.Time
	NeedsAttention bool
	Remarks        []struct{ Text string }
}

// rows returns the planner's table for the wedding with the given path.
func (s *stage) rows(wedding string) []row {
	var table struct{ Items []row }
	s.call(http.MethodGet, wedding+"/recipients", nil, &table)
	return table.Items
}

// checkRow verifies a supplier's row. want describes it in the error.
func (s *stage) checkRow(p supplier, want string, right func(row) bool) {
	if rows := s.rows("/api/weddings/" + coupleID); !slices.ContainsFunc(rows, func(r row) bool { return r.ID == p.id && right(r) }) {
		must.Failf("the planner's table has %v, want %s %s", rows, p.id, want)
	}
}
