package api

import (
	"context"
	"encoding/json"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// named is a setting that mentions a couple or a person.
type named struct {
	Kind string `json:"kind" enum:"integration,mapping,key"`
	ID   string `json:"id"`

	text []byte // the setting as JSON
}

// settingsOf returns the settings that mention the data subject.
func (a *API) settingsOf(ctx context.Context, who *event.DataSubject) []named {
	all := []named{}
	add := func(kind, id string, setting any) {
		if text, err := json.Marshal(setting); err == nil && who.InJSON(text) {
			all = append(all, named{kind, id, text})
		}
	}
	for _, in := range a.cfg.Integrations.Integrations() {
		add("integration", in.ID, in)
	}
	for _, m := range a.cfg.Mappings.Mappings() {
		add("mapping", m.ID, m)
	}
	for _, k := range a.cfg.Keys.Keys(callerOf(ctx).Caller) {
		add("key", k.ID, k)
	}
	return all
}

// elsewhere is a place that an erasure cannot clean.
type elsewhere struct {
	What  string `json:"what"`
	Until string `json:"until" doc:"An RFC 3339 time, or the condition under which the data is removed."`
}

// outOfReach lists where personal data may remain after an erasure, and for how long.
func outOfReach(now time.Time, analytics bool) []elsewhere {
	in := func(d time.Duration) string { return now.Add(d).UTC().Format(time.RFC3339) }
	all := []elsewhere{
		{"earlier backups of the log and of ClickHouse", "you delete them; erase again after you restore one"},
		{"node logs and traces, which contain channel names", "the system that collects them deletes them"},
		{"the log's files on disk, which may contain old settings and delivered or expired data", "JetStream rewrites these files, or you replace them by restoring a backup"},
		{"stored responses to requests with an Idempotency-Key, which identify clients and events", in(answersFor)},
		{"data already sent to vendors", "the vendors erase it"},
	}
	if analytics {
		all = append(all, elsewhere{"records in the log that were already copied to ClickHouse", in(10 * time.Minute)},
			elsewhere{"ClickHouse's old data files", "ClickHouse removes them (old_parts_lifetime, 8 minutes by default)"})
	}
	return all
}
