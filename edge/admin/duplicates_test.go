package admin_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

func TestDeletingATwinOffersTheMerge(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.planner.get(annas+"/delete", htmx()...).hides(t, "entered twice")

	const twin = "/admin/wedding/w-twice"
	s.state("w-twice", "api", `"coupleName":"Jonas and Anna",`+s.ceremony(1, "15:00"))
	s.planner.await(twin, "Jonas and Anna")
	s.planner.get(twin+"/delete", htmx()...).shows(t, "entered twice", "with 1 supplier", `hx-post="`+annas+`/merge"`)
	s.planner.get(annas+"/choose/merge", htmx()...).shows(t, `value="w-twice"`)
}

func TestARemovalLeavesARowAndAVacancy(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.put("/api/weddings/w-anna/participants/s-18", `{"name":"Tuva","role":"baker"}`)
	s.rosaAnswers("confirmed")
	s.planner.post(rosa+"/remove", formOf(), htmx()...).shows(t, "no longer works")

	removed := team.Participant{Owner: facts.Owner{facts.SupplierVar: "s-17"}}
	told := annas + "/people/" + removed.RemovedRowID() + "/told"
	for _, path := range []string{annas, stored} {
		s.planner.await(path, "Rosa Müller", "tel:+491712345678", told, "Nobody has this role any more.")
	}
	s.planner.get(annas+"/add?role=florist", htmx()...).shows(t, `value="florist"`)
	s.planner.post(told, formOf(), htmx()...).shows(t, "Noted")
	s.press("dismiss").shows(t, "dismissed")
	s.planner.get(annas).hides(t, "Rosa Müller", "Nobody has this role")
}
