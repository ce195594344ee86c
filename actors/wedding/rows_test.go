package wedding_test

import (
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
)

func TestRowAgreesWithTheLetterAboutARoomThatHasReturned(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.publish(wedding.Changes{"place": []byte(`"Castle"`), "room": []byte(`"Garden"`)}, nil)
	n.morning()
	n.change("place", "Barn") // this clears the room
	n.change("room", "Garden")
	turn := n.turns[0]
	said := n.begin(turn.to, turn.content).Said
	said.By = turn.content.Events[0]
	n.Report(&wedding.Report{Step: wedding.StepDelivered, To: []wedding.Address{turn.to}, Content: turn.content, Said: &said}, n.now)
	n.turns = n.turns[1:]
	n.want(wedding.Delivered)
}

func TestPlainYesAfterADeletedTwinConfirmsNothing(t *testing.T) {
	t.Parallel()
	n, twin := newNight(t, "sms"), newNight(t, "sms")
	twin.ID = "twin"
	n.change("place", "Barn")
	n.morning()
	sayOK := func(text string) {
		n.now = n.now.Add(time.Second)
		yes := wedding.Remark{Person: florist, Text: text, Via: "sms", At: n.now}
		if err := n.Acknowledge(n.Version, wedding.Answer{Via: "sms", At: n.now}, yes, n.methods["florist"][0].Address, n.now); err != nil {
			t.Fatal(err)
		}
	}

	n.NoteMisled(twin.Wedding, []string{florist})
	sayOK("ok") // it may answer "you are no longer needed"
	if row := n.row("florist"); row.Answer != nil || row.Twin != "twin" || len(row.Remarks) != 1 {
		t.Errorf("the row is %+v, want the twin and her text, but no answer", row)
	}
	if !slices.ContainsFunc(n.Notices, func(notice wedding.Notice) bool { return notice.Kind == wedding.NoticeReminder }) {
		t.Error("she does not get her link again")
	}

	n.NoteTold(florist, n.now)
	sayOK("yes")
	n.wantState("florist", wedding.StateConfirmed)
}
