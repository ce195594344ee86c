package admin_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/answers"
)

func TestAReplyIsMarkedAsReadInAllWeddings(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	write := func(id, text string) {
		r := answers.Remark{Person: "supplierId=s-17", ID: text, Kind: answers.RemarkReply, Text: text, SubjectOnly: true, Unclear: true}
		must(t, s.stored.AddRemark(t.Context(), id, r))
	}
	for _, id := range []string{"w-uma", "w-zoe"} {
		s.send(http.MethodPatch, "/api/weddings/"+id, `{"couple":"`+id+`"}`)
		s.send(http.MethodPut, "/api/weddings/"+id+"/participants/s-17", `{}`)
	}
	write("w-zoe", "No lilies")
	for _, id := range []string{"w-anna", "w-uma", "w-zoe"} {
		write(id, "New prices")
	}
	s.planner.await(annas, "Subject: New prices", "Mark in all weddings", "No, cannot make it")
	s.planner.post(rosa+"/read-everywhere", s.button("people/s-17/read"), htmx()...).shows(t, "Marked as read")
	s.planner.get(annas).hides(t, "Mark as read")
	s.planner.get("/admin/wedding/w-uma").hides(t, "Mark as read")
	s.planner.get("/admin/wedding/w-zoe").shows(t, "No lilies", "Mark as read")
}
