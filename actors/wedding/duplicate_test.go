package wedding_test

import (
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestMergeLeavesASuccessorsIDVacant(t *testing.T) {
	t.Parallel()
	own, duplicate := newNight(t, "email"), newNight(t, "email")
	own.join("florist", "2")
	own.now = own.now.Add(time.Second)
	own.remove()
	duplicate.ID = "duplicate"
	duplicate.Participants.ParticipantByID("florist").Joined = own.now
	own.AbsorbDuplicate(own, duplicate.Wedding, own.now)
	if roles := own.Participants.ParticipantsOf(florist); len(roles) != 1 || roles[0].ID == "florist" {
		t.Errorf("she has the roles %+v, want one with a new ID", roles)
	}
}

func TestPlaceInADuplicatesCancellationIsTakenBack(t *testing.T) {
	t.Parallel()
	own, duplicate := newNight(t, "email"), newNight(t, "email")
	own.publish(facts.Changes{"place": []byte("null")}, nil)
	own.morning()
	duplicate.ID, duplicate.Recipients = "duplicate", nil // the introduction has not left
	duplicate.change("status", facts.Cancelled)
	duplicate.morning()
	own.Inherit(duplicate.Wedding, []string{florist})
	own.want(tracking.Delivered, "email1 change place Mill> status cancelled>planned")
}

func TestPlainYesAfterADeletedDuplicateConfirmsNothing(t *testing.T) {
	t.Parallel()
	n, duplicate := newNight(t, "sms"), newNight(t, "sms")
	duplicate.ID = "duplicate"
	n.change("place", "Barn")
	n.morning()
	sayOK := func(text string) {
		n.now = n.now.Add(time.Second)
		yes := answers.Remark{Person: florist, Text: text, Via: "sms", At: n.now}
		if err := n.Reminder().Acknowledge(n.Version, answers.Answer{Via: "sms", At: n.now}, yes, n.methods["florist"][0].Address, n.now); err != nil {
			t.Fatal(err)
		}
	}

	n.NoteMisled(duplicate.Wedding, []string{florist})
	sayOK("ok") // it may answer "you are no longer needed"
	if row := n.row("florist"); row.Answer != nil || row.Twin != "duplicate" || len(row.Remarks) != 1 {
		t.Errorf("the row is %+v, want the duplicate and her text, but no answer", row)
	}
	if !slices.ContainsFunc(n.Notices, func(notice messaging.Notice) bool { return notice.Kind == messaging.NoticeReminder }) {
		t.Error("she does not get her link again")
	}

	n.Participants.NoteTold(florist, n.now)
	sayOK("yes")
	n.wantState("florist", tracking.StateConfirmed)
}
