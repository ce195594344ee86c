package main

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	api "github.com/wedsync/wedsync/edge/client"
)

func TestWeddingsRemarksAndDeclines(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.patch(o.Client, "w5", api.WeddingChanges{Couple: "Uma & Kai", Start: o.node.Now().UTC().AddDate(0, 0, 4).Format(time.DateOnly), Place: "Boathouse"})
	o.expect("", "preflight", exitFailed, "no_participants")
	o.expect("", "weddings add w5 9 --name Pau --role cellist", exitOK, "Pau is a participant")
	o.expect("", "weddings add w5 9 --role violinist --no-notify", exitOK, "Pau is a participant")
	o.expect("", "weddings confirm w5 9", exitOK, "confirmed")
	for _, text := range []string{"Is there\na socket?", "And a chair, please"} {
		reply := answers.Remark{Person: "supplierId=9", ID: text, Kind: answers.RemarkReply, Via: "sms", Text: text, At: o.node.Now(), Unclear: true}
		if err := o.node.System.Weddings().AddRemark(t.Context(), "w5", reply); err != nil {
			t.Fatal(err)
		}
	}
	o.expect("", "weddings show w5", exitOK, "planned, 2 unread", "confirmed, 2 unread", "sms reply, unread, wedding unclear Is there a socket?")
	o.expect("", "preflight", exitFailed, "0 of 1 confirmed", "replied", "And a chair, please")
	o.expect("", "weddings read w5 10", exitFailed, `"10"`)
	o.expect("", "weddings read w5 9", exitOK, "And a chair, please", "marked 2 remarks as read")
	o.expect("", "weddings read w5", exitOK, "no unread remarks")
	o.expect("", "preflight", exitOK, "1 of 1 confirmed")

	o.expect("", "weddings confirm w5 9 --declined", exitOK, "declined")
	o.expect("", "weddings clear w5 place", exitOK, "cleared place")
	o.expect("", "weddings clear w5 place", exitOK, "nothing has changed")
	o.expect("", "weddings clear w5 colour", exitFailed, "colour")
	o.expect("", "weddings show w5", exitOK, "cleared: place", "Pau declined", "by phone")
	o.expect("", "weddings withdraw w5 9", exitOK, "withdrew the decline of Pau")
	o.expect("", "weddings postpone w6", exitFailed, "404")
	o.expect("", "weddings postpone w5", exitOK, "postponed without a new date")
	o.expect("", "preflight", exitFailed, "Uma & Kai (w5), postponed: 0 of 1 confirmed")
	o.expect("", "weddings remove w5 9", exitOK, "removed 9")
}
