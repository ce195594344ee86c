package admin_test

import (
	"fmt"
	"testing"
	"time"
)

func TestADamagedWeddingIsListedBesideTheOthers(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.rosaAnswers("confirmed")
	s.planner.await(stored, "Everyone confirmed", "1 of 1 person confirmed")

	_, err := s.journal.Weddings().Save(t.Context(), "w-lou", []byte("{"), 0)
	must(t, err)
	entry := fmt.Appendf(nil, `{"couple":"Lou","start":%q,"attention":true,"owners":["supplierId=5","supplierId=5"]}`, s.day.Format(time.DateOnly))
	must(t, s.journal.Weddings().SaveEntry(t.Context(), "w-lou", entry))

	const finding = "Its saved details are damaged"
	s.planner.get(stored).shows(t, "Anna &amp; Jonas", "Lou", finding, "1 of 2 people confirmed")
	page := s.planner.get(stored + "?range=attention")
	page.shows(t, "Lou", finding)
	page.hides(t, "Nothing needs you", "Everyone confirmed", "No suppliers")
}
