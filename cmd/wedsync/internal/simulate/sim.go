package simulate

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// SimCmd is "wedsync sim".
type SimCmd struct {
	Port   int    `help:"Port of the first simulator; the others use the following ports. 0 picks free ports." default:"9100"`
	Limits bool   `help:"Enforce the vendors' rate limits."`
	Season string `help:"Write a file for \"wedsync apply -f\" with integrations and mappings for the simulators." placeholder:"FILE"`
}

// Help returns the details that --help prints.
func (SimCmd) Help() string {
	return `The simulators listen on 127.0.0.1 and print each call that they receive. They verify signatures and can fail
on demand. Inspect and control each one through /_sim/faults, /_sim/received and /_sim/counts.

To connect a node to them:

    wedsync sim --season sim.yaml
    wedsync serve --set delivery.allowPrivate=127.0.0.0/8
    wedsync apply -f sim.yaml`
}

// Run runs the command.
func (c SimCmd) Run(ctx context.Context, p cli.Printer) error {
	var mu sync.Mutex // receipts come from many goroutines
	set, err := vendors.StartAll(ctx, vendors.Config{Port: c.Port, RateLimits: c.Limits, Notify: func(r vendors.Receipt) {
		mu.Lock()
		defer mu.Unlock()
		if p.JSON {
			_ = p.Line(r)
			return
		}
		p.Say("%s  %-13s %3d  %s %s", r.At.Local().Format("15:04:05.000"), r.Vendor, r.Status, cli.Plain(r.EventType), cli.Plain(r.ID))
	}})
	if err != nil {
		return err
	}
	if c.Season != "" {
		text, err := SimManifest(set)
		if err == nil {
			err = os.WriteFile(c.Season, text, 0o600)
		}
		if err != nil {
			_ = set.Close()
			return err
		}
	}
	mu.Lock()
	err = announce(p, set)
	mu.Unlock()
	if err == nil {
		<-ctx.Done()
	}
	return cmp.Or(err, set.Close())
}

func announce(p cli.Printer, set *vendors.Set) error {
	addresses := map[string]string{}
	rows := make([][]string, 0, len(set.All()))
	for _, v := range set.All() {
		addresses[v.Name()] = v.URL()
		rows = append(rows, []string{v.Name(), v.URL(), v.URL() + "/_sim/received"})
	}
	if p.JSON {
		return p.Line(map[string]any{"simulators": addresses})
	}
	return p.Table([]string{"vendor", "address", "received calls"}, rows)
}

// SimManifest returns a manifest with an integration for every simulator, and mappings for the demo scenarios.
func SimManifest(set *vendors.Set) ([]byte, error) {
	type m = map[string]any
	var integrations []m
	for _, v := range set.All() {
		in, secrets := v.Integration("sim-" + v.Name())
		var settings m
		if err := yaml.Unmarshal(in.Settings, &settings); err != nil { // JSON is YAML
			return nil, fmt.Errorf("settings of the simulator of %s: %w", v.Name(), err)
		}
		open := m{}
		for name := range secrets {
			open[name] = secrets.Current(name).Reveal()
		}
		entry := m{"id": in.ID, "vendor": in.Vendor, "category": string(in.Category), "everybody": true, "settings": settings, "secrets": open}
		if in.Unencrypted {
			entry["unencrypted"] = true
		}
		switch v {
		case set.StudioCloud, set.VenueMaster, set.PartyRental, set.EventPlanning, set.AnySystem, set.IrisWorks, set.ShootQ:
			entry["channel"] = "couple:updates:{coupleId}"
		case set.Tripleseat:
			entry["channel"] = "venue:updates:{venueId}"
		}
		integrations = append(integrations, entry)
	}
	to := func(categories ...event.Category) (targets []m) {
		for _, c := range categories {
			targets = append(targets, m{"category": string(c)})
		}
		return targets
	}
	everybody := to(event.PhotographyCRM, event.VenueManagement, event.EmailService, event.SlackNotifications, event.WhatsAppBusiness, event.SMSNotifications, event.ProjectManagement)
	return yaml.Marshal(m{
		"integrations": integrations,
		"mappings": []m{
			{"id": "sim-dashboards", "pattern": "supplier:dashboard:*", "targets": everybody},
			{"id": "sim-milestones", "pattern": "journey:milestone:*", "targets": everybody},
			{"id": "sim-capacity", "pattern": "couple:updates:*", "types": []string{"capacity.changed"}, "targets": to(event.SlackNotifications)},
			{"id": "sim-guests", "pattern": "couple:updates:*", "types": []string{"guest_count.changed"}, "targets": to(event.VenueManagement)},
		},
	})
}
