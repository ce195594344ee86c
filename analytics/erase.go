package analytics

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// erasures lists the statements of an erasure in order. Receipts go first, while their deliveries still name the subject.
var erasures = []string{
	queries.EraseReceipts, queries.EraseSaid, queries.EraseAttempts, queries.EraseDetails, queries.EraseDeliveries, queries.EraseFailures,
	queries.EraseMinutes, queries.EraseHours, queries.EraseAudit, queries.EraseConfirmations, queries.ErasePending, queries.EraseMessages,
}

// Erase anonymizes all rows about a couple or a person. It removes the wedding, the channel, the event id, destinations, vendor
// messages, the owners and publishers that identify them, and mentions in audit records. The rows stay, so SLO figures do not change, except those by wedding.
// Questions, answers, pending deliveries and the texts of messages are deleted.
//
// Erase returns when every replica has finished. rows is the number of rows that named the subject, and left is the
// number that still do because they were recorded during the erasure. ClickHouse keeps the old files for a few
// minutes (old_parts_lifetime, 8 by default).
func (s *Store) Erase(ctx context.Context, who *event.DataSubject) (rows, left uint64, err error) {
	if err := s.awaitStep(ctx); err != nil { // it may bring back what an interrupted erasure has removed
		return 0, 0, err
	}
	if rows, err = s.Identified(ctx, who); err != nil || rows == 0 {
		return 0, 0, err
	}
	if err := s.despiteRebuild(ctx, func() error { return s.eraseSubject(ctx, who) }); err != nil {
		return 0, 0, err
	}
	left, err = s.Identified(ctx, who)
	return rows, left, err
}

// despiteRebuild calls erase. During a rebuild of the rollups it calls erase a second time, because a step may have read
// deliveries before their erasure, and inserted its rows afterwards.
func (s *Store) despiteRebuild(ctx context.Context, erase func() error) error {
	incomplete, err := s.incompleteBefore(ctx, earliest)
	if err != nil {
		return err
	}
	if err := erase(); err != nil || incomplete.IsZero() {
		return err
	}
	if err := s.awaitStep(ctx); err != nil {
		return err
	}
	return erase()
}

func (s *Store) eraseSubject(ctx context.Context, who *event.DataSubject) error {
	parameters := mutating(ctx, subjectParameters(who))
	owners, err := s.ifOwners(ctx, queries.EraseOwners)
	if err != nil {
		return err
	}
	for _, statement := range slices.Concat(owners, erasures, statementsOf(queries.EraseOutcomes)) {
		if err := s.slow.Exec(parameters, subjectQuery(statement, who)); err != nil {
			return fmt.Errorf("erase from ClickHouse: %w", err)
		}
	}
	return s.eraseRemains(ctx)
}

// EraseAgency anonymizes the rows of an agency's deliveries as Erase does, removes the agency from them, and deletes the
// pending ones. It also covers its audit records and its deleted weddings. The caller first erases each of its other weddings.
func (s *Store) EraseAgency(ctx context.Context, agency string) error {
	if agency == "" {
		return nil
	}
	return s.despiteRebuild(ctx, func() error { return s.eraseAgencyRows(ctx, agency) })
}

func (s *Store) eraseAgencyRows(ctx context.Context, agency string) error {
	owners, err := s.ifOwners(ctx, queries.EraseAgencyOwners)
	if err != nil {
		return err
	}
	ctx = mutating(ctx, clickhouse.Parameters{
		"agency": param(agency), "ids": param(idsOfAgency(agency)), "party": param(partiesOfAgency(agency)), "word": event.Erased,
	})
	for _, statement := range slices.Concat(owners, statementsOf(queries.EraseAgencyOutcomes), statementsOf(queries.EraseAgency)) {
		if err := s.slow.Exec(ctx, statement); err != nil {
			return fmt.Errorf("erase the agency from ClickHouse: %w", err)
		}
	}
	if err := s.slow.Exec(ctx, "ALTER TABLE messages DELETE WHERE "+ofAgency); err != nil {
		return fmt.Errorf("erase the agency's messages from ClickHouse: %w", err)
	}
	return s.eraseRemains(ctx)
}

func statementsOf(file string) []string { return strings.Split(file, ";\n") }

// ifOwners returns the statements of a file, or none if the schema has no owners yet, like that of release 1.7.
// It repeats a statement about TABLE_NAME for each table that has owners.
func (s *Store) ifOwners(ctx context.Context, file string) (statements []string, err error) {
	if missing, err := s.lacksOwners(ctx); missing || err != nil {
		return nil, err
	}
	for _, statement := range statementsOf(file) {
		for _, table := range []string{"attempts", "deliveries", "pending_changes", "problem_changes"} {
			statements = append(statements, strings.ReplaceAll(statement, "TABLE_NAME", table))
		}
	}
	return slices.Compact(statements), nil
}

// eraseRemains completes an erasure in the rows that it has anonymized, as far as the schema has been migrated.
func (s *Store) eraseRemains(ctx context.Context) error {
	statements, err := s.ifOwners(ctx, queries.EraseRemains)
	if err != nil {
		return err
	}
	ctx = mutating(ctx, clickhouse.Parameters{"word": event.Erased, "identifying": event.Identifying})
	for _, statement := range append(statements, queries.EraseCauses) {
		if err := s.slow.Exec(ctx, statement); err != nil {
			return fmt.Errorf("erase from ClickHouse: %w", err)
		}
	}
	return nil
}

// mutating returns the context for statements that remove data, which then wait for every replica.
func mutating(ctx context.Context, parameters clickhouse.Parameters) context.Context {
	// A lagging replica could match a receipt to different deliveries, so ClickHouse rejects these mutations unless
	// they are allowed explicitly. Replicas adopt the first one's result, and Identified reveals any rows that it missed.
	return clickhouse.Context(with(ctx, parameters), clickhouse.WithSettings(clickhouse.Settings{"mutations_sync": 2, "allow_nondeterministic_mutations": 1}))
}

var namesOf = regexp.MustCompile(`names\(([^()]+)\)`)

// expandNames expands each names(expression) in query to the expression in names.sql.
// The comment at the top of that file must end with "queries.".
func expandNames(query string) string {
	_, expression, _ := strings.Cut(queries.Names, "queries.\n")
	return namesOf.ReplaceAllStringFunc(query, func(call string) string {
		return strings.ReplaceAll(strings.TrimSpace(expression), "text", namesOf.FindStringSubmatch(call)[1])
	})
}

// subjectParameters returns query parameters that identify the subject by a salted hash, without revealing the name.
func subjectParameters(who *event.DataSubject) clickhouse.Parameters {
	salt := rand.Text()
	sum := sha256.Sum256([]byte(salt + cmp.Or(who.Wedding, who.Name)))
	hashes := func(texts []string) string {
		all := make([]string, len(texts))
		for i, text := range texts {
			all[i] = fmt.Sprintf("%X", sha256.Sum256([]byte(salt+text)))
		}
		return list(all)
	}
	var weddings []string // of a person
	for _, answer := range who.Answers() {
		weddings = append(weddings, answer[:max(strings.LastIndex(answer, "/"), 0)])
	}
	return clickhouse.Parameters{
		"salt": salt, "hash": hex.EncodeToString(sum[:]), "word": event.Erased, "names": hashes(who.Names()), "answers": hashes(who.Answers()),
		"pattern": who.Pattern, "ignored": who.Ignored, "fold": strconv.FormatBool(who.Fold),
		"agency": param(who.Agency), "ids": param(idsOfAgency(who.Agency)), "weddings": hashes(weddings),
	}
}

// Identified counts the rows that name a couple or a person, or contain vendor messages about a couple's deliveries.
func (s *Store) Identified(ctx context.Context, who *event.DataSubject) (uint64, error) {
	var rows uint64
	if err := s.slow.QueryRow(with(ctx, subjectParameters(who)), subjectQuery(queries.Identified, who)).Scan(&rows); err != nil {
		return 0, fmt.Errorf("count the data subject's rows: %w", err)
	}
	count := func(string) { rows++ }
	owners, err := s.ifOwners(ctx, queries.OwnersIdentified)
	for _, query := range slices.Concat(statementsOf(queries.OutcomesIdentified), owners, []string{queries.ConfirmationsOf, queries.PendingIdentified, queries.MessagesOf}) {
		err = errors.Join(err, s.rowsOf(ctx, who, query, count))
	}
	return rows, err
}

// rowsOf calls found with each row of a query about a couple or a person.
func (s *Store) rowsOf(ctx context.Context, who *event.DataSubject, query string, found func(row string)) error {
	var row string
	err := eachRow(with(ctx, subjectParameters(who)), s.slow, subjectQuery(query, who), []any{&row}, func() { found(row) })
	return wrap("read the data subject's rows", err)
}

// DataOf calls found with each row that names a couple or a person, as a JSON object. Rows of each kind come
// oldest first. The kinds are confirmations, pending, messages, destinations, calls, outcomes, receipts and audit.
func (s *Store) DataOf(ctx context.Context, who *event.DataSubject, found func(kind string, row []byte)) error {
	if err := s.rowsOf(ctx, who, queries.ConfirmationsOf, func(row string) { found("confirmations", []byte(row)) }); err != nil {
		return err
	}
	if err := s.rowsOf(ctx, who, queries.PendingOf, func(row string) { found("pending", []byte(row)) }); err != nil {
		return err
	}
	if err := s.rowsOf(ctx, who, queries.MessagesOf, func(row string) { found("messages", []byte(row)) }); err != nil {
		return err
	}
	err := s.rowsOf(ctx, who, queries.DestinationsOf, func(row string) { found("destinations", []byte(row)) })
	if err != nil && !isException(err, unknownColumn) { // an earlier release's schema has no destinations
		return err
	}
	var kind, row string
	err = eachRow(with(ctx, subjectParameters(who)), s.slow, subjectQuery(queries.DataOf, who), []any{&kind, &row}, func() { found(kind, []byte(row)) })
	return wrap("read the data subject's rows", err)
}

// CaughtUp waits until all records up to seq are in ClickHouse, or until ctx is done. If another recorder is
// the active one, it may still be inserting the last batch.
func (r *Recorder) CaughtUp(ctx context.Context, seq uint64) error {
	for {
		reached, err := r.Reached(ctx)
		if err != nil || reached >= seq {
			return err
		}
		if !backoff.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("some records have not reached ClickHouse yet (%s): %w", r.Status().LastError, ctx.Err())
		}
	}
}

// Reached returns the sequence number up to which any recorder has inserted records, or has begun to.
func (r *Recorder) Reached(ctx context.Context) (uint64, error) {
	status := r.Status()
	if status.Connected {
		return status.Position, nil
	}
	last, _, err := ledger{r.store.conn}.last(ctx, r.source.Epoch())
	return max(status.Position, last.to), err
}
