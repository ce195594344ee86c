package operator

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
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/export"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/reports"
)

// routeDownloads registers the CSV file of each list. A file takes the filters of its page, and the API checks the
// same permissions.
func (h *Handler) routeDownloads(s *site.Router) {
	routeDownload(s, site.DeliveriesPath, h.downloadDeliveries)
	routeDownload(s, site.DeadPath, downloadDead)
	routeDownload(s, auditPath, downloadAudit)
	routeDownload(s, objectivesPath, downloadObjectives)
}

// downloadURL returns the URL of the CSV file for the page that the visitor is viewing.
func downloadURL(v *site.Visit) string {
	q := v.URL.Query()
	q.Del("after")
	return strings.TrimSuffix(v.URL.Path+".csv?"+q.Encode(), "?")
}

// routeDownload registers a page's CSV file. If write fails after the response has begun, the connection is aborted, so
// that the browser reports a failed download.
func routeDownload(s *site.Router, pagePath string, write func(*site.Visit, *csvResponse) error) {
	s.Endpoint("GET "+pagePath+".csv", func(w http.ResponseWriter, v *site.Visit) {
		_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // the server's request timeout would end the download
		out := &csvResponse{w: w, name: path.Base(pagePath) + "-" + v.Now().UTC().Format(time.DateOnly) + ".csv"}
		switch err := write(v, out); {
		case err == nil:
		case !out.begun:
			s.Server.Fail(w, v, err)
		default:
			if v.Context().Err() == nil { // otherwise the visitor cancelled the download
				s.Server.Config.Logger.Warn().Err(err).Str("route", v.Pattern).Msg("aborted a download")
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
func writeList[T any](v *site.Visit, out *csvResponse, table export.Table[T], pages export.Pages[T]) error {
	return table.Write(v.Context(), out, func(ctx context.Context, after string) ([]T, string, error) {
		if _, err := v.Server.Config.Sessions.Look(v.Token); err != nil {
			return nil, "", problem.New(problem.KeyMissing, "your session has expired; sign in again")
		}
		items, next, err := pages(ctx, after)
		if err != nil && out.begun { // the text goes into the file, so it must not include the internal cause
			p := problem.Of(err)
			p.Notify(out.w)
			err = errors.New(p.Detail)
		}
		return items, next, err
	})
}

func (h *Handler) downloadDeliveries(v *site.Visit, out *csvResponse) error {
	x := deliveriesView{selection: selectionOf(v)}
	if x.Outcome == site.WaitingOutcome {
		return problem.New(problem.FieldInvalid, "pending deliveries cannot be downloaded; choose another status")
	}
	x.Limit = deliveriesShown            // the lookup shares its cached result with the page
	if err := x.find(h, v); err != nil { // resolves a couple's name
		return err
	}
	s, err := x.resolved(v)
	switch {
	case err != nil:
		return err
	case len(x.weddings) > 1:
		return problem.New(problem.FieldInvalid, "several couples match %.80q; choose a wedding first", s.WeddingID)
	case len(x.weddings) == 1:
		s.WeddingID = x.weddings[0].ID
	}
	s.Since, s.Until, s.Limit = export.Pin(s.Since, v.Now()), export.Pin(s.Until, v.Now()), export.PageSize
	return writeList(v, out, export.Deliveries(), func(ctx context.Context, after string) ([]analytics.DeliveryRow, string, error) {
		s.After = after
		return op.Paged(v.Deliveries.Find(ctx, s))
	})
}

func downloadDead(v *site.Visit, out *csvResponse) error {
	f, err := deadFilterOf(v, v.URL.Query())
	if err != nil {
		return err
	}
	f.Since, f.Until = export.Pin(f.Since, v.Now()), export.Pin(f.Until, v.Now())
	return writeList(v, out, export.DeadLetters(), func(ctx context.Context, after string) ([]export.DeadLetter, string, error) {
		seq, _ := strconv.ParseUint(after, 10, 64) // 0 for the first page
		letters, err := v.Deliveries.DeadLetters(ctx, deliveries.DeadPage{DeadFilter: f, After: seq, Limit: export.PageSize})
		items := lists.Map(letters.Items, func(l deliveries.BuriedLetter) export.DeadLetter { return export.DeadLetter(l) })
		if letters.Next == 0 {
			return items, "", err
		}
		return items, strconv.FormatUint(letters.Next, 10), err
	})
}

func downloadAudit(v *site.Visit, out *csvResponse) error {
	x, err := newAuditView(v)
	if err != nil {
		return err
	}
	f := x.filter
	f.Since, f.Until, f.Limit = export.Pin(f.Since, v.Now()), export.Pin(f.Until, v.Now()), export.PageSize
	return writeList(v, out, export.Audit(), func(ctx context.Context, after string) ([]analytics.AuditRow, string, error) {
		f.After = after
		return op.Paged(v.Reports.Audit(ctx, f))
	})
}

func downloadObjectives(v *site.Visit, out *csvResponse) error {
	o, err := newObjectives(v)
	if err != nil {
		return err
	}
	report, err := v.Reports.SLO(v.Context(), reports.SLOInput{SLOFilter: o.sought(), Limit: -1, Compare: o.compare})
	if err != nil {
		return err
	}
	if report.Source == model.Live {
		return problem.New(problem.AnalyticsMissing, "the download needs ClickHouse, but %s", report.Why)
	}
	words := site.WordsOf(o.words)
	report.Rows = slices.DeleteFunc(report.Rows, func(r model.SLORow) bool { return !site.HasAll(r.Key+" "+r.Name, words) })
	return export.WriteSLO(v.Context(), out, &report)
}
