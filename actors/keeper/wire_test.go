package keeper_test

import (
	"bytes"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// examples returns a request for each line of testdata/requests.golden.
func examples() map[string]keeper.Request {
	at := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	name := event.WeddingName{Kind: event.CoupleID, ID: "7"}
	owner := facts.Owner{"supplierId": "ana"}
	to := tracking.Address{Integration: "mail", To: "ana@example.com"}
	statement := &facts.Statement{IDs: []string{"c1"}, Source: "api", Channel: "couple:updates:c1", Stamp: event.Stamp{Seq: 4}}
	dues := []keeper.Due{{To: []tracking.Address{to}, Owner: owner, Personal: true}, {}}
	report := messaging.Report{Step: messaging.StepDelivered, To: []tracking.Address{to}, Content: event.Content{Wedding: "c1"}}
	events := []*event.Event{{ID: "e1", Type: "timeline.updated", Payload: []byte(`{"venue":"<Hall> & caf\u00e9"}`)}}
	participant := team.Participant{ID: "ana", Owner: owner, Notify: new(true)}
	answer := answers.Answer{Via: "link", At: at}
	remark := answers.Remark{Person: "ana", Kind: "reply", Text: "Grüße <3", At: at}
	return map[string]keeper.Request{
		"apply":            {Command: &keeper.Apply{Statement: statement, Dues: dues}},
		"apply-copies":     {Command: &keeper.Apply{Statement: statement, Others: []keeper.Copy{{Seq: 5, Channel: "supplier:dashboard:ana", ChannelOwner: owner, Dues: dues[1:]}}}},
		"apply-resend":     {Command: &keeper.Apply{Statement: statement, Resend: &keeper.Resend{UpTo: 9}}},
		"report":           {Command: &keeper.Report{Report: report}},
		"checkpoint":       {Command: &keeper.Checkpoint{Report: report}},
		"lose-notice":      {Command: &keeper.LoseNotice{To: to, Number: 2, By: 4}},
		"flush-waited":     {Command: &keeper.Flush{}, Waited: event.Duration(time.Minute)},
		"forget":           {Command: &keeper.Forget{To: to, Events: []uint64{4}}},
		"patch":            {Command: &keeper.Patch{Version: 3, Events: events, Channels: []string{"couple:updates:7"}}, Name: name},
		"save-draft":       {Command: &keeper.SaveDraft{Revision: 5}},
		"set-participant":  {Command: &keeper.SetParticipant{Participant: participant}},
		"remove":           {Command: &keeper.RemoveParticipant{ID: "ana"}},
		"remove-quietly":   {Command: &keeper.RemoveParticipant{ID: "ana", Notify: new(false)}, Name: name},
		"remove-once":      {Command: &keeper.RemoveParticipant{ID: "ana"}, CommandID: "Q7"},
		"welcome":          {Command: &keeper.Welcome{Notify: map[string]bool{"ana": true}, Loaded: true}},
		"welcome-bulk":     {Command: &keeper.Welcome{}, Bulk: true},
		"assign":           {Command: &keeper.Assign{Agency: "rose"}},
		"assign-none":      {Command: &keeper.Assign{}},
		"dismiss-conflict": {Command: &keeper.DismissConflict{Fact: "place"}},
		"import":           {Command: &keeper.Import{Entry: &wedding.CalendarEntry{Owner: owner, Changed: at}}},
		"import-undo":      {Command: &keeper.Import{}},
		"reply":            {Command: &keeper.Reply{Person: "ana", Version: 3, Answer: answer, Delayed: true, AskAt: &to}},
		"remark":           {Command: &keeper.AddRemark{Remark: remark}},
		"read-remarks":     {Command: &keeper.ReadRemarks{Person: "ana", UpTo: 2}},
		"withdraw-decline": {Command: &keeper.WithdrawDecline{Person: "ana"}},
		"told":             {Command: &keeper.NoteTold{Person: "ana"}},
		"link-record":      {Command: &keeper.LinkRecord{Integration: "mill", Record: "77"}},
		"read-record":      {Command: &keeper.ReadRecord{Integration: "mill", Event: &event.Event{ID: "e1", Payload: []byte(`{}`)}, Facts: []string{"guestCount"}}},
		"screen-webhook":   {Command: &keeper.ScreenWebhook{Integration: "mill", Webhook: recordsync.Webhook{Values: map[string]string{"guestCount": "84"}}}},
		"inherit":          {Command: &keeper.Inherit{Duplicate: "c2", People: []string{"ana"}}},
		"relinquish":       {Command: &keeper.Relinquish{People: []string{"ana"}}},
		"send-again":       {Command: &keeper.SendAgain{Integration: "crm", Owner: facts.Owner{"supplierId": "ana"}}},
		"ask-again":        {Command: &keeper.AskAgain{Participant: "ana"}},
		"readdress":        {Command: &keeper.Readdress{Participant: "ana", Right: to}},
		"wake":             {Command: &keeper.Wake{}},
		"wake-sent":        {Command: &keeper.Wake{Sent: 2}},
		"review":           {Command: &keeper.Review{}},
		"reconsider":       {Command: &keeper.Reconsider{}},
		"prune":            {Command: &keeper.Prune{}},
		"flush":            {Command: &keeper.Flush{}},
		"close":            {Command: &keeper.Close{}, IfVersion: new(uint64(0))},
		"delete":           {Command: &keeper.Delete{}},
		"delete-erase":     {Command: &keeper.Delete{Erase: true, IfExpired: true}},
		"imported":         {Command: &keeper.SetImported{Checksums: map[string]string{"b": "2", "a": "1"}}},
		"outbox-problem":   {Command: &keeper.SetOutboxProblem{Detail: "item 7"}},
		"merge":            {Command: &keeper.Merge{Duplicate: "c2"}, IfVersion: new(uint64(3))},
		"scrub":            {Command: &keeper.Scrub{Wedding: "7", Kind: event.CoupleID}},
		"forget-erased":    {Command: &keeper.ForgetErased{Erased: tracking.Erased{Events: []uint64{4}}}},
		"yield":            {Command: &keeper.Yield{Name: name}},
		"repair":           {Command: &keeper.Repair{Changes: wedding.Repair{Aliases: []string{"7"}, Mixed: true}}},
	}
}

// goldenRequests returns the JSON of the examples. Nodes of other releases send and expect these bytes, so lines are only added.
func goldenRequests(tb testing.TB) map[string]string {
	tb.Helper()
	data, err := os.ReadFile("testdata/requests.golden")
	if err != nil {
		tb.Fatal(err)
	}
	golden := map[string]string{}
	for line := range strings.Lines(string(data)) {
		label, body, _ := strings.Cut(strings.TrimSpace(line), " ")
		golden[label] = body
	}
	return golden
}

func TestEveryCommandKeepsItsWireFormat(t *testing.T) {
	t.Parallel()
	requests, covered := examples(), map[reflect.Type]bool{}
	for label, body := range goldenRequests(t) {
		want := requests[label]
		covered[reflect.TypeOf(want.Command)] = true
		if got, err := keeper.EncodeRequest("c1", want); err != nil || string(got) != body {
			t.Errorf("%s is encoded as\n%s (%v), want\n%s", label, got, err, body)
		}
		key, got, err := keeper.DecodeRequest([]byte(body))
		if err != nil || key != "c1" || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is decoded as %+v with %#v for %q (%v), want %#v", label, got, got.Command, key, err, want.Command)
		}
	}
	for _, declared := range keeper.CommandTypes() {
		if !covered[declared] {
			t.Errorf("%v needs an example and a line in testdata/requests.golden", declared)
		}
	}
}

var badRequests = []struct {
	body string
	want error // nil for any
	text string
}{
	{`{}`, keeper.ErrUnknownCommand, `empty`},
	{`{"command":{}}`, keeper.ErrUnknownCommand, `empty`},
	{`{"command":{"notify":true}}`, keeper.ErrUnknownCommand, `empty`},
	{`{"command":{"checkpoint":true}}`, keeper.ErrUnknownCommand, `empty`},
	{`{"command":{"delete":null}}`, keeper.ErrUnknownCommand, `empty`},
	{`{"command":{"close":false}}`, keeper.ErrUnknownCommand, `empty`},
	{`{"command":{"dance":{"with":"ana"}}}`, keeper.ErrUnknownCommand, `"dance"`},
	{`{"command":null}`, keeper.ErrInvalidCommand, `not an object`},
	{`{"command":{"flush":true,"delete":{}}}`, keeper.ErrInvalidCommand, `already has a command`},
	{`{"command":{"removeParticipant":""}}`, keeper.ErrInvalidCommand, `no participant`},
	{`{"command":{"askAgain":""}}`, keeper.ErrInvalidCommand, `no participant`},
	{`{"command":{"withdrawDecline":""}}`, keeper.ErrInvalidCommand, `no person`},
	{`{"command":{"dismissConflict":""}}`, keeper.ErrInvalidCommand, `no fact`},
	{`{"command":{"merge":""}}`, keeper.ErrInvalidCommand, `no duplicate`},
	{`{"command":{"imported":{}}}`, keeper.ErrInvalidCommand, `no checksums`},
	{`{"command":{"scrub":{}}}`, keeper.ErrInvalidCommand, `no couple`},
	{`{"command":{"apply":{"copies":2}}}`, keeper.ErrInvalidCommand, `no statement`},
	{`{"command":{"apply":{"statement":{}}}}`, keeper.ErrInvalidCommand, `no statement`},
	{`{"command":{"patch":{}}}`, keeper.ErrInvalidCommand, `needs an event`},
	{`{"command":{"patch":{"events":[null],"channels":["a"]}}}`, keeper.ErrInvalidCommand, `null`},
	{`{"command":{"merge":0,"prune":0}}`, nil, `/command/merge`}, // a node recognizes its peer's release by this error
}

func TestDecodeRefusesBadRequests(t *testing.T) {
	t.Parallel()
	for _, c := range badRequests {
		_, _, err := keeper.DecodeRequest([]byte(c.body))
		if err == nil || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: %v, want an error with %q", c.body, err, c.text)
		}
		if c.want != nil && !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.body, err, c.want)
		}
	}
}

func TestDecodeIgnoresTheOptionsOfNewerReleases(t *testing.T) {
	t.Parallel()
	_, got, err := keeper.DecodeRequest([]byte(`{"command":{"urgent":[1],"removeParticipant":"ana","notify":true}}`))
	if want := (&keeper.RemoveParticipant{ID: "ana", Notify: new(true)}); err != nil || !reflect.DeepEqual(got.Command, want) {
		t.Errorf("got %#v, %v", got.Command, err)
	}
}

// A request that is accepted remains the same command if it is sent on.
func FuzzDecodeRequest(f *testing.F) {
	for _, body := range goldenRequests(f) {
		f.Add([]byte(body))
	}
	for _, c := range badRequests {
		f.Add([]byte(c.body))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		key, first, err := keeper.DecodeRequest(data)
		if err != nil {
			return
		}
		encoded, err := keeper.EncodeRequest(key, first)
		if err != nil {
			t.Fatal(err)
		}
		key, second, err := keeper.DecodeRequest(encoded)
		if err != nil || reflect.TypeOf(first.Command) != reflect.TypeOf(second.Command) {
			t.Fatalf("%s is a %T (%v), want a %T", encoded, second.Command, err, first.Command)
		}
		if again, err := keeper.EncodeRequest(key, second); err != nil || !bytes.Equal(again, encoded) {
			t.Fatalf("%s became %s (%v)", encoded, again, err)
		}
	})
}
