package migration_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// store saves a wedding under a key as it is, and returns its revision.
func (in *installation) store(key string, w *wedding.Wedding) uint64 {
	in.t.Helper()
	w.V = event.Version
	data, err := event.Encode(w)
	in.must(err)
	revision, err := in.Weddings.Journal.Weddings().Save(in.t.Context(), key, data, 0)
	in.must(err)
	return revision
}

func (in *installation) read(key string) (_ *wedding.Wedding, revision uint64) {
	in.t.Helper()
	w, stored, err := in.Weddings.Read(in.t.Context(), key)
	in.must(err)
	return w, stored.Revision
}

func (in *installation) connect(id, body string) {
	in.t.Helper()
	settings, err := event.Encode(map[string]string{"url": "https://example.com/hook", "signature": "none", "body": body})
	in.must(err)
	_, err = in.Weddings.Registry.Put(in.t.Context(), event.Integration{ID: id, Vendor: "webhook", Category: event.ProjectManagement, Settings: settings})
	in.must(err)
}

func TestOldWeddingsAreConvertedOnce(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	in.connect("chat", "message.text")
	in.connect("crm", "wedding")
	system := func(id string) tracking.Recipients {
		return tracking.Recipients{{Address: tracking.Address{Integration: id}, Record: tracking.RecordState{Destination: "there"}}}
	}
	florist := team.Team{{ID: "6", Owner: facts.Owner{facts.SupplierVar: "6"}}}
	commenter := answers.People{"supplierId=6": {Answer: &answers.Answer{Comment: "We need a parking space."}}}
	cases := []struct {
		key       string
		old       *wedding.Wedding
		converted func(*wedding.Wedding) bool
	}{
		{"couple:7", &wedding.Wedding{ID: "7"}, func(w *wedding.Wedding) bool { return w.Key() == "couple:7" }},
		{"comment", &wedding.Wedding{ID: "comment", People: commenter}, func(w *wedding.Wedding) bool { return len(w.Remarks) == 1 }},
		{"chat", &wedding.Wedding{ID: "chat", Recipients: system("chat")}, func(w *wedding.Wedding) bool { return w.Recipients[0].Personal }},
		{
			"notifying", &wedding.Wedding{ID: "notifying", Notifying: true, Participants: florist},
			func(w *wedding.Wedding) bool { return !w.Notifying && w.Participants[0].Notify != nil },
		},
	}
	for _, c := range cases {
		in.store(c.key, c.old)
		if w, _ := in.read(c.key); c.converted(w) {
			t.Errorf("%s was converted by a read", c.key)
		}
	}
	current := in.store("crm", &wedding.Wedding{ID: "crm", Recipients: system("crm")})

	in.must(in.RunFirst(t.Context()))
	for _, c := range cases {
		if w, _ := in.read(c.key); !c.converted(w) {
			t.Errorf("%s was not converted: %+v", c.key, w)
		}
	}
	if _, revision := in.read("crm"); revision != current {
		t.Error("a wedding in today's form was stored again")
	}

	in.store("later", &wedding.Wedding{ID: "later", Notifying: true})
	in.must(in.RunFirst(t.Context()))
	if w, _ := in.read("later"); !w.Notifying {
		t.Error("the next start has converted the weddings again")
	}
}
