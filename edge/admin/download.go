package admin

import (
	"context"
	"errors"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/export"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// routeDownloads registers the CSV file of each list. A file takes the filters of its page, and the API checks the
// same permissions.
func (a *Admin) routeDownloads(s *site) {
	s.download(deliveriesPath, downloadDeliveries)
	s.download(deadPath, downloadDead)
	s.download(auditPath, downloadAudit)
	s.download(objectivesPath, downloadObjectives)
}

// downloadURL returns the URL of the CSV file for the page that the visitor is viewing.
func (v *visit) downloadURL() string {
	q := v.URL.Query()
	q.Del("after")
	return strings.TrimSuffix(v.URL.Path+".csv?"+q.Encode(), "?")
}

// download registers a page's CSV file. If write fails after the response has begun, the connection is aborted, so
// that the browser reports a failed download.
func (s *site) download(pagePath string, write func(*visit, *csvResponse) error) {
	s.endpoint("GET "+pagePath+".csv", func(w http.ResponseWriter, v *visit) {
		_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // the server's request timeout would end the download
		out := &csvResponse{w: w, name: path.Base(pagePath) + "-" + v.now().UTC().Format(time.DateOnly) + ".csv"}
		switch err := write(v, out); {
		case err == nil:
		case !out.begun:
			s.admin.fail(w, v, err)
		default:
			if v.Context().Err() == nil { // otherwise the visitor cancelled the download
				s.admin.cfg.Logger.Warn().Err(err).Str("route", v.Pattern).Msg("aborted a download")
			}
			panic(http.ErrAbortHandler)
		}
	})
}

// downloadWrite is how long one write of a download may wait for the browser.
const downloadWrite = time.Minute

// csvResponse sends its headers with the first write, so that an earlier error can still be shown as a page.
type csvResponse struct {
	w     http.ResponseWriter
	name  string
	begun bool
}

func (r *csvResponse) Write(p []byte) (int, error) {
	if !r.begun {
		r.begun = true
		h := r.w.Header()
		h.Set("Content-Type", "text/csv; charset=utf-8")
		h.Set("Content-Disposition", `attachment; filename="`+r.name+`"`)
		h.Set("Cache-Control", "no-store")
	}
	c := http.NewResponseController(r.w)
	_ = c.SetWriteDeadline(time.Now().Add(downloadWrite))
	n, err := r.w.Write(p)
	if err != nil {
		return n, err
	}
	return n, c.Flush()
}

// writeList writes every page of a list, for as long as the visitor's session lasts.
func writeList[T any](v *visit, out *csvResponse, table export.Table[T], pages export.Pages[T]) error {
	return table.Write(v.Context(), out, func(ctx context.Context, after string) ([]T, string, error) {
		if _, err := v.admin.cfg.Sessions.Look(v.token); err != nil {
			return nil, "", problem.New(problem.KeyMissing, "your session has expired; sign in again")
		}
		items, next, err := pages(ctx, after)
		if err != nil && out.begun { // the text goes into the file, so it must not include the internal cause
			p := problem.Of(err)
			if o, ok := out.w.(problem.Observer); ok {
				o.Observe(p)
			}
			err = errors.New(p.Detail)
		}
		return items, next, err
	})
}

func downloadDeliveries(v *visit, out *csvResponse) error {
	x := deliveriesView{selection: v.deliveryFilter()}
	if x.Outcome == waitingOutcome {
		return problem.New(problem.FieldInvalid, "pending deliveries cannot be downloaded; choose another status")
	}
	x.Limit = deliveriesShown         // the lookup shares its cached result with the page
	if err := x.find(v); err != nil { // resolves a couple's name
		return err
	}
	s := x.Sought
	switch {
	case len(x.weddings) > 1:
		return problem.New(problem.FieldInvalid, "several couples match %.80q; choose a wedding first", s.WeddingID)
	case len(x.weddings) == 1:
		s.WeddingID = x.weddings[0].ID
	}
	var err error
	if s.Integration, err = v.idOf(s.Integration); err != nil {
		return err
	}
	s.Since, s.Until, s.Limit = export.Pin(s.Since, v.now()), export.Pin(s.Until, v.now()), export.PageSize
	return writeList(v, out, export.Deliveries(), func(ctx context.Context, after string) ([]analytics.DeliveryRow, string, error) {
		s.After = after
		return v.FindDeliveries(ctx, s)
	})
}

func downloadDead(v *visit, out *csvResponse) error {
	f, err := v.deadFilterOf(v.URL.Query())
	if err != nil {
		return err
	}
	f.Since, f.Until = export.Pin(f.Since, v.now()), export.Pin(f.Until, v.now())
	return writeList(v, out, export.DeadLetters(), func(ctx context.Context, after string) ([]export.DeadLetter, string, error) {
		seq, _ := strconv.ParseUint(after, 10, 64) // 0 for the first page
		letters, next, err := v.DeadLetters(ctx, f, seq, export.PageSize)
		items := lists.Map(letters, func(l api.DeadLetter) export.DeadLetter { return export.DeadLetter(l) })
		if next == 0 {
			return items, "", err
		}
		return items, strconv.FormatUint(next, 10), err
	})
}

func downloadAudit(v *visit, out *csvResponse) error {
	x, err := newAuditView(v)
	if err != nil {
		return err
	}
	f := x.filter
	f.Since, f.Until, f.Limit = export.Pin(f.Since, v.now()), export.Pin(f.Until, v.now()), export.PageSize
	return writeList(v, out, export.Audit(), func(ctx context.Context, after string) ([]analytics.AuditRow, string, error) {
		f.After = after
		return v.FindAudit(ctx, f)
	})
}

func downloadObjectives(v *visit, out *csvResponse) error {
	o := newObjectives(v)
	report, err := v.FindSLO(v.Context(), o.sought(), -1, o.compare)
	if err != nil {
		return err
	}
	if report.Source == analytics.Live {
		return problem.New(problem.AnalyticsMissing, "the download needs ClickHouse, but %s", report.Why)
	}
	words := wordsOf(o.words)
	report.Rows = slices.DeleteFunc(report.Rows, func(r analytics.SLORow) bool { return !hasAll(r.Key, words) })
	return export.WriteSLO(v.Context(), out, &report)
}
