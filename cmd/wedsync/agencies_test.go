package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	api "github.com/wedsync/wedsync/edge/client"
)

func TestAgenciesCommands(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.expect("", "agencies set fern --language de", exitFailed, "name: is required")
	o.expect("", "agencies set fern --name Färn --reminders maybe", exitUsage, "--reminders")
	o.expect("", "agencies set fern --name Färn --language de --reminders off --messages-per-day 50 --minor-facts room,layout --fact-owners start=api",
		exitOK, "language de", "reminders false", "messagesPerDay 50", `minorFacts ["room","layout"]`, `{"start":"api"}`)
	o.expect("", "agencies set fern --minor-facts=", exitOK, "minorFacts []", "reminders false")
	o.expect("", "agencies set fern --language= --reminders default --messages-per-day 0 --minor-facts default --fact-owners=", exitOK)
	o.expect("", "--json agencies show fern", exitOK, `{ "id": "fern", "name": "Färn" }`)
	o.expect("", "agencies", exitOK, "fern Färn")
	o.expect("", "agencies show moss", exitFailed, `there is no agency "moss"`)

	succeeded(o.PatchWedding(t.Context(), "w1", api.WeddingChanges{Couple: "Inés & Tor"}, api.PatchOptions{}))(t)
	o.expect("", "agencies assign w2 fern", exitFailed, "404")
	o.expect("", "agencies assign w1 fern", exitOK, "wedding w1 belongs to fern")
	file := filepath.Join(t.TempDir(), "fern.json")
	o.expect("", "agencies export fern -o "+file, exitOK)
	o.expect("", "agencies export fern -o "+file, exitUsage, "already exists")
	if text := succeeded(os.ReadFile(file))(t); !strings.Contains(string(text), "Inés") {
		t.Errorf("the export is %s", text)
	}

	o.expect("", "--json agencies erase fern", exitUsage, "--yes")
	o.expect("", "agencies erase fern --dry-run", exitOK, "stored 1 0")
	o.expect("no\n", "agencies erase fern", exitFailed, "stored 1 0", "nothing was changed")
	o.expect("yes\n", "agencies erase fern", exitOK, "erased 1 0")
	o.expect("", "--json agencies", exitOK, "[]")
	o.expect("", "weddings show w1", exitFailed, "404")
}

func TestPeopleCommands(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.expect("", "agencies set fern --name Fern", exitOK)
	o.expect("", "people invite ola@example.org --name Ola --role boss", exitUsage, "--role")
	o.expect("", "people invite ola@example.org --name Ola --role planner --agency moss", exitFailed, `there is no agency "moss"`)
	o.expect("", "people invite ola@example.org --name Ola --role planner --agency fern", exitOK, "can sign in as planner", "no invitation was sent")
	o.expect("", "people invite Ola@example.org --name Ola --role viewer --agency fern", exitFailed, "already invited as planner", "--change-role")
	o.expect("", "people invite ola@example.org --name Ola --role viewer --agency fern --change-role", exitOK, "can sign in as viewer")
	o.expect("", "people invite ola@example.org --name Ola --role planner --agency fern --change-role", exitOK, "can sign in as planner")
	o.expect("", "people show OLA@example.org", exitOK, "Ola ola@example.org planner agencyId=fern", "weddings:write")
	o.expect("", "people link ola@example.org", exitOK, "/admin/enter?person=")
	o.expect("", "people list --agency moss", exitFailed, `there is no agency "moss"`)

	other := succeeded(o.Operations().InvitePerson(t.Context(), api.Invitee{Email: "ola@example.org", Name: "Ola B", Role: "viewer", Quiet: true}, nil))(t)
	o.expect("", "people", exitOK, "Ola B ola@example.org viewer", "agencyId=fern")
	o.expect("", "people remove ola@example.org", exitUsage, "several people", other.ID+" (no owner)")
	o.expect("", "people remove "+other.ID, exitOK, "ola@example.org removed")
	o.expect("", "people list --agency fern", exitOK, "planner agencyId=fern")
	o.expect("", "people show "+other.ID, exitFailed, "there is no person")
}
