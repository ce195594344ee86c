package runsheets

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// checkGuessedRole marks a row whose roles come from its title. The editor has the same text, as GUESSED.
const checkGuessedRole = "The role was guessed from the title. Check it, because this may become the supplier’s call time."

// proposeRoles gives each new, timed item without participants the hired roles in its title, and marks or notes that. An item that the draft
// already had keeps its roles, because the planner may have taken one off it.
func (f *draftFiller) proposeRoles(mark bool) {
	existing := f.w.Editor().ViewDraft().Items
	var proposals []string
	for i := range f.edit.Items {
		item := &f.edit.Items[i]
		if at := slices.IndexFunc(existing, func(old runsheet.DraftItem) bool { return old.ID == item.ID }); at >= 0 {
			if mark {
				keepGuessMarked(item, &existing[at])
			}
			continue
		}
		roles := f.guessRoles(item)
		if len(roles) == 0 {
			continue
		}
		item.Roles = roles
		if mark {
			addCheck(item, checkGuessedRole)
		} else {
			proposals = append(proposals, strings.Join(roles, " and ")+" for “"+item.Title+"”")
		}
	}
	if len(proposals) > 0 {
		f.notes = append(f.notes, "Please check these roles, which come from the titles: "+strings.Join(proposals, ", ")+".")
	}
}

// guessRoles returns the hired roles in the title of a timed item without participants.
func (f *draftFiller) guessRoles(item *runsheet.DraftItem) (roles []string) {
	namesNobody := item.Info && len(item.Participants)+len(item.Roles) == 0
	if !namesNobody || item.Time == "" {
		return nil
	}
	for _, p := range f.w.Participants.Active() {
		if item.TitleNames(p.Role) && !slices.Contains(roles, f.role(p.Role)) {
			roles = append(roles, f.role(p.Role))
		}
	}
	return roles
}

// keepGuessMarked marks a row again if a revised sheet has replaced its check, but has left its guessed roles.
func keepGuessMarked(row, old *runsheet.DraftItem) {
	unmarked := strings.Contains(old.Check, checkGuessedRole) && !strings.Contains(row.Check, checkGuessedRole)
	if unmarked && slices.Equal(row.Roles, old.Roles) {
		addCheck(row, checkGuessedRole)
	}
}
