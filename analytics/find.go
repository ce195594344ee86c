package analytics

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
)

// AuditQuery selects audit records. An empty field matches everything.
type AuditQuery struct {
	model.Page
	Actor   string // also matches as a prefix that is followed by "/"
	Action  string // also matches as a prefix that is followed by "."
	Target  string
	Outcome string
	Owner   map[string]string // matches records that have all of these owner variables
}

// AuditRow is an audit record, as stored in the audit table.
type AuditRow struct {
	At         time.Time `json:"at"`
	Actor      string    `json:"actor"`
	Action     string    `json:"action"`
	Target     string    `json:"target"`
	TargetName string    `json:"targetName,omitempty" doc:"For integration.delete: the name that the integration had."`
	Outcome    string    `json:"outcome"` // "ok" or an error code
	Detail     string    `json:"detail,omitempty"`
	From       string    `json:"from,omitempty"` // remote address
	Node       string    `json:"node"`
}

// DeliveryQuery selects finished deliveries. An empty field matches everything.
type DeliveryQuery struct {
	model.Page
	ID          string
	Channel     string
	Integration string
	EventID     string
	WeddingID   string
	Aliases     []string // other IDs that match in place of WeddingID
	EventType   string
	Vendor      string
	Category    string
	Reason      string
	Outcome     event.Outcome // event.Dead leaves out the failures that a later replay has fixed
	SlowerThan  time.Duration // matches deliveries with a higher latency
	Among       []string      // matches deliveries to these integrations; nil means all
	Agency      string
	Owner       string // see event.Integration.Party
	Publisher   string // see event.Event.PublishedBy
	// Counted matches the last outcome of each delivery that counts toward the objectives, and applies the period to its due time.
	Counted bool
}

// DeliveryRow is a delivery's result, as stored in the deliveries table.
type DeliveryRow struct {
	ID          string         `json:"id"`
	Replay      int            `json:"replay"` // number of times it had been replayed from the dead letters
	Outcome     event.Outcome  `json:"outcome"`
	Reason      string         `json:"reason,omitempty"`
	Attempts    int            `json:"attempts"` // calls, since the last replay
	EventID     string         `json:"eventId"`
	EventType   string         `json:"eventType"`
	Channel     string         `json:"channel"`
	Integration string         `json:"integration"`
	Vendor      string         `json:"vendor"`
	Category    string         `json:"category"`
	WeddingID   string         `json:"weddingId,omitempty"`
	Agency      string         `json:"agency,omitempty"`
	Owner       string         `json:"owner,omitempty" doc:"The supplier, couple or agency that the integration belonged to, such as supplierId=42."`
	Publisher   string         `json:"publisher,omitempty" doc:"Who published the event, such as key:billing. Only an API key with access to all owners gets it."`
	ReceivedAt  time.Time      `json:"receivedAt,omitzero" doc:"When the event was accepted."`
	AcceptedAt  time.Time      `json:"acceptedAt" doc:"When the delivery was due: receivedAt or, if later, the end of quiet hours, a digest or a pause."`
	RoutedAt    time.Time      `json:"routedAt"`
	FinishedAt  time.Time      `json:"finishedAt"`
	Latency     event.Duration `json:"latency"` // from accepting the event until the delivery finished
	Node        string         `json:"node"`
	CountsAs    string         `json:"countsAs,omitempty" doc:"How reports count the delivery: delivered, dead or excluded. Only the result with its last known outcome has this field."`
}

// Audit returns a page of audit records and the cursor of the next page, which is zero on the last page.
func (s *Store) Audit(ctx context.Context, q AuditQuery) ([]AuditRow, model.Cursor, error) {
	p := ownerParameters(q.Owner)
	maps.Copy(p, clickhouse.Parameters{"actor": param(q.Actor), "action": param(q.Action), "target": param(q.Target), "outcome": param(q.Outcome)})
	var r AuditRow
	var c model.Cursor
	dest := []any{&r.At, &r.Actor, &r.Action, &r.Target, &r.TargetName, &r.Outcome, &r.Detail, &r.From, &r.Node, &c.Generation, &c.Seq, &c.Epoch}
	return find(ctx, s, "audit records", queries.Audit, p, q.Page, dest, func() (AuditRow, model.Cursor) {
		c.At = r.At.UnixMicro()
		return r, c
	})
}

// DeletedIntegrations returns the names of deleted integrations by their IDs, if their owners had all the given variables. An ID may
// have been used again since.
func (s *Store) DeletedIntegrations(ctx context.Context, owner map[string]string) (map[string]string, error) {
	names := map[string]string{}
	var id, name string
	err := eachRow(with(ctx, ownerParameters(owner)), s.conn, queries.DeletedIntegrations, []any{&id, &name}, func() { names[id] = name })
	return names, wrap("deleted integrations", err)
}

// ownerParameters returns the parameters that select an owner's audit records.
func ownerParameters(owner map[string]string) clickhouse.Parameters {
	names := slices.Sorted(maps.Keys(owner))
	of := make([]string, len(names))
	for i, name := range names {
		of[i] = owner[name]
	}
	return clickhouse.Parameters{"names": list(names), "values": list(of)}
}

// Deliveries returns a page of finished deliveries and the cursor of the next page, which is zero on the last page.
func (s *Store) Deliveries(ctx context.Context, q DeliveryQuery) ([]DeliveryRow, model.Cursor, error) {
	rows, limit := []DeliveryRow{}, q.Size()
	var last model.Cursor
	for {
		listed, next, err := s.listResults(ctx, q)
		if err == nil {
			err = s.addOutcomes(ctx, listed)
		}
		if err != nil {
			return nil, model.Cursor{}, err
		}
		for _, l := range listed {
			if q.Counted && !l.countedIn(q.Page) {
				continue
			}
			if len(rows) == limit {
				return rows, last, nil
			}
			l.CountsAs = l.countsAs()
			rows, last = append(rows, l.DeliveryRow), l.cursor
		}
		if next == (model.Cursor{}) || len(rows) == limit {
			return rows, next, nil
		}
		q.After, q.Limit = next, model.MaxFound // to replace the rows that do not count
	}
}

// listResults returns a page of deliveries.sql.
func (s *Store) listResults(ctx context.Context, q DeliveryQuery) ([]listedResult, model.Cursor, error) {
	p := clickhouse.Parameters{
		"delivery": param(q.ID), "channel": param(q.Channel), "integration": param(q.Integration), "event": param(q.EventID),
		"wedding": param(q.WeddingID), "type": param(q.EventType), "vendor": param(q.Vendor), "category": param(q.Category), "reason": param(q.Reason),
		"slower": strconv.FormatInt(q.SlowerThan.Microseconds(), 10), "outcome": param(string(q.Outcome)), "all": strconv.FormatBool(q.Among == nil), "among": list(q.Among),
		"aliases": list(q.Aliases), "agency": param(q.Agency), "counted": strconv.FormatBool(q.Counted),
		"owner": param(q.Owner), "publisher": param(q.Publisher), "publishers": list(PublishersNamed(q.Publisher)),
	}
	// Reading the newest rows first can stop when the page is full, but is slower than a plain scan if few rows match.
	if cmp.Or(q.ID, q.EventID, q.WeddingID, q.Channel, q.Integration, q.Owner) != "" || q.Among != nil {
		ctx = clickhouse.Context(ctx, clickhouse.WithSettings(clickhouse.Settings{"optimize_read_in_order": 0}))
	}
	var r listedResult
	var c model.Cursor
	var replay, attempts uint16
	var latency int64
	dest := []any{
		&r.FinishedAt, &r.AcceptedAt, &r.RoutedAt, &r.ID, &replay, (*string)(&r.Outcome), &r.Reason, &attempts, &r.EventID, &r.EventType,
		&r.Channel, &r.Integration, &r.Vendor, &r.Category, &r.WeddingID, &r.Node, &latency, &c.Generation, &c.Seq, &c.Epoch, &c.Pos,
		&r.Agency, &r.ReceivedAt, (*string)(&r.excluded), &r.Owner, &r.Publisher,
	}
	return find(ctx, s, "deliveries", queries.Deliveries, p, q.Page, dest, func() (listedResult, model.Cursor) {
		r.Replay, r.Attempts = int(replay), int(attempts)
		r.Latency = event.Duration(latency) * event.Duration(time.Microsecond)
		c.At = r.FinishedAt.UnixMicro()
		r.cursor = c
		return r, c
	})
}

// find runs a paged query. It requests one extra record to learn whether there is a next page. scanned returns the
// record that is in dest.
func find[T any](
	ctx context.Context, s *Store, what, query string, p clickhouse.Parameters, page model.Page,
	dest []any, scanned func() (T, model.Cursor),
) ([]T, model.Cursor, error) {
	page.Limit = page.Size()
	until := latest.Add(time.Hour) // no record is later
	if !page.Until.IsZero() && page.Until.Before(until) {
		until = page.Until
	}
	maps.Copy(p, clickhouse.Parameters{
		"since": micros(page.Since), "until": micros(until), "limit": strconv.Itoa(page.Limit + 1),
		"before": strconv.FormatInt(page.After.At, 10), "generation": strconv.FormatUint(uint64(page.After.Generation), 10),
		"seq": strconv.FormatUint(page.After.Seq, 10), "pos": strconv.FormatUint(uint64(page.After.Pos), 10), "epoch": param(page.After.Epoch),
	})
	found := []T{}
	var last, next model.Cursor
	if err := eachRow(with(ctx, p), s.conn, query, dest, func() {
		if r, at := scanned(); len(found) < page.Limit {
			found, last = append(found, r), at
		} else {
			next = last
		}
	}); err != nil {
		return nil, model.Cursor{}, fmt.Errorf("%s: %w", what, err)
	}
	return found, next, nil
}

// escapes applies ClickHouse's escaping rules for query parameter values.
var escapes = strings.NewReplacer(`\`, `\\`, "'", `\'`, "\t", `\t`, "\n", `\n`, "\r", `\r`, "\x00", `\0`)

func param(text string) string { return escapes.Replace(text) }

// list formats strings as an Array(String) parameter.
func list(texts []string) string {
	quoted := make([]string, len(texts))
	for i, t := range texts {
		quoted[i] = "'" + param(t) + "'"
	}
	return "[" + strings.Join(quoted, ",") + "]"
}

// numbers formats integers as an array parameter.
func numbers[T int8 | int | int64](all []T) string {
	return strings.ReplaceAll(fmt.Sprint(all), " ", ",")
}
