package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// supplier is a participant who gets mail. The ID is also the role.
type supplier struct{ id, name string }

func (p supplier) address() string { return p.id + "@suppliers.test" }

// confirmations is scene 4. The date changes once more, and each supplier must answer.
func (s *stage) confirmations(ctx context.Context) error {
	const id = "demo-date-6"
	florist, baker, dj, band := supplier{"florist", "Flora"}, supplier{"baker", "Basile"}, supplier{"dj", "Dino"}, supplier{"band", "Billie"}
	if err := s.book(ctx, baker, florist, dj, band); err != nil {
		return err
	}
	defer s.cfg.Vendors.Email.Faults().Add(vendors.Fault{Stage: "rcpt", Contains: baker.address(), Status: 550, Code: "no such mailbox"})()

	s.story.begin("Amélie moves the wedding to 9 September. Four suppliers get a mail")
	// Nobody can answer about a wedding that is over, so this date must lie ahead.
	payload := strings.ReplaceAll(moved(6), "2027", strconv.Itoa(time.Now().Year()+1))
	if err := s.publish(ctx, milestone, "wedding.date_changed", id, payload); err != nil {
		return err
	}
	for _, reply := range []struct {
		who     supplier
		message func(vendors.Receipt) bool
		nth     int
		answer  string
		state   string
		story   string
	}{
		{florist, mailTo(florist), 1, "confirm", "confirmed", `Flora opens her link and presses "Got it"`},
		{baker, isSMS, 1, "confirm", "confirmed", "Basile's mail bounces, so he gets an SMS and confirms there"},
		{band, mailTo(band), 1, "decline", "declined", "Billie cannot make it"},
		{dj, mailTo(dj), 2, "confirm", "confirmed", "Dino overlooks the mail, and confirms when he gets the reminder"},
	} {
		got, err := s.cfg.Receipts.await(ctx, reply.who.name+" gets a message", reply.nth, reply.message)
		if err == nil {
			err = s.answer(ctx, got[reply.nth-1], reply.answer)
		}
		if err == nil {
			err = s.checkRow(ctx, reply.who, "to be "+reply.state, func(r row) bool { return r.State == reply.state })
		}
		if err != nil {
			return fmt.Errorf("%s: %w", reply.who.name, err)
		}
		s.story.step("%s", reply.story)
	}
	if _, err := s.planner.await(ctx, "the planner hears of the decline", 1, func(e event.Event) bool { return e.Type == event.WeddingDeclined }); err != nil {
		return err
	}
	for vendor, integration := range map[string]string{"studiocloud": studio, "whatsapp": whatsapp, "slack": caterer, "email": email} {
		if _, err := s.delivered(ctx, vendor, integration, id); err != nil { // the systems of scene 3 get the change too
			return err
		}
	}
	s.story.step("The planner sees it live: 3 of 4 have confirmed, and the band must be replaced")
	return s.replyInWords(ctx, baker)
}

// replyInWords has a supplier who has confirmed send an SMS, and follows it to the planner.
func (s *stage) replyInWords(ctx context.Context, p supplier) error {
	const text = "Our oven broke. Can the cake come at 6?"
	if s.cfg.Planner != "" {
		account, secrets := s.cfg.Vendors.Email.Integration(PlannerAccount)
		if err := s.cfg.Node.Connect(ctx, account, secrets); err != nil {
			return err
		}
	}
	s.story.begin("%s replies by SMS: %q", p.name, text)
	sent, err := s.cfg.Vendors.SMS.Send(ctx, s.cfg.Node.URL+"/api/webhooks/sms/"+p.id+"-sms", vendors.Webhook{Type: "message", Data: map[string]any{"Body": text}})
	if err != nil {
		return err
	}
	if sent[0].Status >= http.StatusMultipleChoices {
		return fmt.Errorf("the SMS webhook got status %d: %s", sent[0].Status, sent[0].Body)
	}
	if _, err := s.planner.await(ctx, "the planner hears of the reply", 1, func(e event.Event) bool { return e.Type == event.WeddingReplied }); err != nil {
		return err
	}
	if err := s.checkRow(ctx, p, fmt.Sprintf("to need attention for %q", text), func(r row) bool {
		return r.NeedsAttention && len(r.Remarks) == 1 && r.Remarks[0].Text == text
	}); err != nil {
		return err
	}
	s.story.step("His words are on his row, which needs attention until the planner has read them")
	if s.cfg.Planner == "" {
		return nil
	}
	if _, err := s.cfg.Receipts.await(ctx, "the planner gets the reply by mail", 1, func(r vendors.Receipt) bool {
		return r.Taken && slices.Contains(r.Header["Delivered-To"], s.cfg.Planner) && strings.Contains(unfolded(r), text)
	}); err != nil {
		return err
	}
	s.story.step("The planner also gets them at %s, without a mapping", s.cfg.Planner)
	return nil
}

// unfolded returns a message's body without the line breaks that quoted-printable adds.
func unfolded(r vendors.Receipt) string { return strings.ReplaceAll(string(r.Body), "=\r\n", "") }

// book makes suppliers participants of the wedding, and maps date changes to their mail. The first one also has a phone,
// which gets only cancellations and reminders.
func (s *stage) book(ctx context.Context, team ...supplier) error {
	mails := event.Mapping{ID: "team", Pattern: "journey:milestone:{coupleId}", Types: []string{"wedding.date_changed"}}
	for _, p := range team {
		in, secrets, err := s.mailbox(p)
		if err != nil {
			return err
		}
		err = errors.Join(s.cfg.Node.Connect(ctx, in, secrets),
			s.cfg.Node.Call(ctx, http.MethodPut, "/api/weddings/"+coupleID+"/participants/"+p.id, map[string]string{"name": p.name, "role": p.id}, nil))
		if err != nil {
			return fmt.Errorf("supplier %s: %w", p.id, err)
		}
		mails.Targets = append(mails.Targets, event.Target{Integration: in.ID})
	}
	phone, secrets := s.cfg.Vendors.SMS.Integration(team[0].id + "-sms")
	phone.Owner, phone.Channel = map[string]string{"supplierId": team[0].id}, "supplier:dashboard:{supplierId}" // replies need a channel
	texts := event.Mapping{ID: "team-sms", Pattern: mails.Pattern, Types: []string{"wedding.cancelled"}, Targets: []event.Target{{Integration: phone.ID}}}
	return errors.Join(s.cfg.Node.Connect(ctx, phone, secrets), s.cfg.Node.Map(ctx, mails), s.cfg.Node.Map(ctx, texts))
}

// mailbox returns the integration that sends mail to a supplier.
func (s *stage) mailbox(p supplier) (event.Integration, event.Secrets, error) {
	in, secrets := s.cfg.Vendors.Email.Integration(p.id + "-email")
	var settings map[string]any
	if err := json.Unmarshal(in.Settings, &settings); err != nil {
		return in, secrets, err
	}
	settings["to"] = p.address()
	in.Settings, _ = json.Marshal(settings) // it was decoded from JSON
	in.Owner = map[string]string{"supplierId": p.id}
	return in, secrets, nil
}

func mailTo(p supplier) func(vendors.Receipt) bool {
	return func(r vendors.Receipt) bool { return r.Taken && slices.Contains(r.Header["Delivered-To"], p.address()) }
}

func isSMS(r vendors.Receipt) bool { return r.Taken && r.Vendor == "sms" }

var (
	linkPath     = regexp.MustCompile(`/c/[\w-]+\.[\w-]+`)
	versionField = regexp.MustCompile(`name="version" value="(\d+)"`)
)

// answer opens the link in a message and presses one of the page's buttons.
func (s *stage) answer(ctx context.Context, message vendors.Receipt, button string) error {
	text := unfolded(message)
	if isSMS(message) {
		text, _ = url.QueryUnescape(text)
	}
	link := linkPath.FindString(text)
	if link == "" {
		return fmt.Errorf("the message has no link: %.2000s", text)
	}
	page, err := s.visit(ctx, http.MethodGet, link, nil)
	if err != nil {
		return err
	}
	version := versionField.FindStringSubmatch(page)
	if version == nil {
		return fmt.Errorf("the page has no form: %s", page)
	}
	_, err = s.visit(ctx, http.MethodPost, link, url.Values{"version": {version[1]}, "answer": {button}})
	return err
}

// visit requests a page as a browser does, without an API key.
func (s *stage) visit(ctx context.Context, method, path string, form url.Values) (string, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.cfg.Node.URL+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := s.cfg.Node.HTTP.Do(req)
	if err != nil {
		return "", err
	}
	defer func() { _ = resp.Body.Close() }()
	page, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("the confirmation page responded to %s with status %d", method, resp.StatusCode)
	}
	return string(page), err
}

// row is a supplier's row in the planner's table.
type row struct {
	ID, State      string
	NeedsAttention bool
	Remarks        []struct{ Text string }
}

// checkRow verifies a supplier's row. want describes it in the error.
func (s *stage) checkRow(ctx context.Context, p supplier, want string, right func(row) bool) error {
	var rows struct{ Items []row }
	if err := s.cfg.Node.Call(ctx, http.MethodGet, "/api/weddings/"+coupleID+"/recipients", nil, &rows); err != nil {
		return err
	}
	if !slices.ContainsFunc(rows.Items, func(r row) bool { return r.ID == p.id && right(r) }) {
		return fmt.Errorf("the planner's table has %v, want %s %s", rows.Items, p.id, want)
	}
	return nil
}
