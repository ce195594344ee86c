package privacy

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// exported is a wedding in the export of a couple's data. It leaves out the suppliers' answers, which only planners may see.
type exported struct {
	*wedding.View
	StatedBy     facts.Owner           `json:"statedBy,omitempty"` // set for a private copy
	History      []exportedChange      `json:"history,omitempty"`
	Channels     []string              `json:"channels,omitempty"`
	Participants []*team.Participant   `json:"participants,omitempty"`
	Recipients   []*tracking.Recipient `json:"recipients,omitempty"`
	Draft        *editing.DraftView    `json:"draft,omitempty"`
}

type exportedChange struct {
	event.FactChange
	Source string    `json:"source"`
	At     time.Time `json:"at"`
}

func export(w *wedding.Wedding) *exported {
	history := collect.Map(w.History, func(c facts.Change) exportedChange { return exportedChange{c.FactChange, c.Source, c.Stamp.Time()} })
	out := &exported{View: w.View(nil), History: history, StatedBy: w.Private, Channels: w.Channels, Participants: w.Participants, Recipients: w.Recipients}
	if len(w.Draft.Values) > 0 {
		out.Draft = w.Editor().ViewDraft()
	}
	return out
}

// exportedToAgency is a wedding in the export of its agency, which has the suppliers' answers too.
type exportedToAgency struct {
	*exported
	Answers map[string]*answers.Answer `json:"answers,omitempty"` // by the key in Wedding.People
	Remarks []*answers.Remark          `json:"remarks,omitempty"`
}

func exportToAgency(w *wedding.Wedding) *exportedToAgency {
	out := &exportedToAgency{exported: export(w), Remarks: w.Remarks}
	for key, p := range w.People {
		if p.Answer != nil {
			collect.Put(&out.Answers, key, p.Answer)
		}
	}
	return out
}
