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
	"github.com/wedsync/wedsync/analytics/queries"
)

// MaxFound limits the items in a page, a bulk replay or a comparison; if exceeded: field_invalid.
const MaxFound = 1000

// Page selects one page of a query's results, which are ordered newest first.
type Page struct {
	Since time.Time // default: no lower bound
	Until time.Time // exclusive; default: no upper bound
	After Cursor    // default: from the newest
	Limit int       // default 100, at most MaxFound
}

// size returns the maximum number of records in the page.
func (p Page) size() int {
	if p.Limit <= 0 {
		return 100
	}
	return min(p.Limit, MaxFound)
}

// Cursor identifies the record after which the next page starts. The zero Cursor starts at the newest record.
type Cursor struct {
	At         int64 // the record's time in Unix microseconds; the other fields are its position in the log
	Generation uint16
	Seq        uint64
	Pos        uint16 // distinguishes records that share a sequence number
	Epoch      string
}

// String formats the cursor for ParseCursor. The zero Cursor is "".
func (c Cursor) String() string {
	if c == (Cursor{}) {
		return ""
	}
	seq := strconv.FormatUint(c.Seq, 10)
	if c.Pos > 0 {
		seq += "-" + strconv.FormatUint(uint64(c.Pos), 10)
	}
	return fmt.Sprintf("%d.%d.%s.%s", c.At, c.Generation, seq, c.Epoch)
}

// ParseCursor parses the result of Cursor.String.
func ParseCursor(text string) (Cursor, error) {
	if text == "" {
		return Cursor{}, nil
	}
	if parts := strings.SplitN(text, ".", 4); len(parts) == 4 {
		// The errors do not matter, because a malformed number is not formatted as the same text.
		at, _ := strconv.ParseInt(parts[0], 10, 64)
		generation, _ := strconv.ParseUint(parts[1], 10, 16)
		first, second, _ := strings.Cut(parts[2], "-")
		seq, _ := strconv.ParseUint(first, 10, 64)
		pos, _ := strconv.ParseUint(second, 10, 16)
		if c := (Cursor{at, uint16(generation), seq, uint16(pos), parts[3]}); at > 0 && c.String() == text {
			return c, nil
		}
	}
	return Cursor{}, fmt.Errorf("invalid cursor %.80q; use the \"next\" value of the previous page", text)
}

// AuditQuery selects audit records. An empty field matches everything.
type AuditQuery struct {
	Page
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
	Page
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
func (s *Store) Audit(ctx context.Context, q AuditQuery) ([]AuditRow, Cursor, error) {
	p := ownerParameters(q.Owner)
	maps.Copy(p, clickhouse.Parameters{"actor": param(q.Actor), "action": param(q.Action), "target": param(q.Target), "outcome": param(q.Outcome)})
	var r AuditRow
	var c Cursor
	dest := []any{&r.At, &r.Actor, &r.Action, &r.Target, &r.TargetName, &r.Outcome, &r.Detail, &r.From, &r.Node, &c.Generation, &c.Seq, &c.Epoch}
	return find(ctx, s, "audit records", queries.Audit, p, q.Page, dest, func() (AuditRow, Cursor) {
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
func (s *Store) Deliveries(ctx context.Context, q DeliveryQuery) ([]DeliveryRow, Cursor, error) {
	rows, limit := []DeliveryRow{}, q.size()
	var last Cursor
	for {
		listed, next, err := s.listResults(ctx, q)
		if err == nil {
			err = s.addOutcomes(ctx, listed)
		}
		if err != nil {
			return nil, Cursor{}, err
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
		if next == (Cursor{}) || len(rows) == limit {
			return rows, next, nil
		}
		q.After, q.Limit = next, MaxFound // to replace the rows that do not count
	}
}

// listResults returns a page of deliveries.sql.
func (s *Store) listResults(ctx context.Context, q DeliveryQuery) ([]listedResult, Cursor, error) {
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
	var c Cursor
	var replay, attempts uint16
	var latency int64
	dest := []any{
		&r.FinishedAt, &r.AcceptedAt, &r.RoutedAt, &r.ID, &replay, (*string)(&r.Outcome), &r.Reason, &attempts, &r.EventID, &r.EventType,
		&r.Channel, &r.Integration, &r.Vendor, &r.Category, &r.WeddingID, &r.Node, &latency, &c.Generation, &c.Seq, &c.Epoch, &c.Pos,
		&r.Agency, &r.ReceivedAt, (*string)(&r.excluded), &r.Owner, &r.Publisher,
	}
	return find(ctx, s, "deliveries", queries.Deliveries, p, q.Page, dest, func() (listedResult, Cursor) {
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
	ctx context.Context, s *Store, what, query string, p clickhouse.Parameters, page Page,
	dest []any, scanned func() (T, Cursor),
) ([]T, Cursor, error) {
	page.Limit = page.size()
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
	var last, next Cursor
	if err := eachRow(with(ctx, p), s.conn, query, dest, func() {
		if r, at := scanned(); len(found) < page.Limit {
			found, last = append(found, r), at
		} else {
			next = last
		}
	}); err != nil {
		return nil, Cursor{}, fmt.Errorf("%s: %w", what, err)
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
