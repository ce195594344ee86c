package demo

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"html/template"
	"io"
	"mime"
	"mime/multipart"
	"net"
	"net/http"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

var (
	//go:embed season.csv
	season string
	//go:embed inbox.html
	inboxPage string
)

// Serve gives a node a simulated mail account and a sample season, and serves the mail on a page until ctx is done.
// It calls ready with that page's URL.
func Serve(ctx context.Context, n Node, ready func(inbox string)) (err error) {
	receipts := &Receipts{}
	sims, err := vendors.StartAll(ctx, vendors.Config{Notify: receipts.Add})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, sims.Close()) }()
	if err := enterSeason(ctx, n, sims); err != nil {
		return fmt.Errorf("demo: entering the season: %w", err)
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	page := template.Must(template.New("").Parse(inboxPage))
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = page.Execute(w, receipts.letters()) // the browser may have gone
	})}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	ready("http://" + l.Addr().String())
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// enterSeason sets the node up, and imports weddings on the next Saturdays.
func enterSeason(ctx context.Context, n Node, sims *vendors.Set) error {
	account, secrets := sims.Email.Integration(PlannerAccount)
	if err := n.Connect(ctx, account, secrets); err != nil {
		return err
	}
	settings := map[string]any{"name": "Lindenhof Weddings", "timeZone": "Europe/Berlin", "url": n.URL, "accounts": []string{PlannerAccount}, "plannerEmail": "planner@agency.test"}
	file, saturday := season, time.Now().AddDate(0, 0, 7-(int(time.Now().Weekday())+1)%7)
	for week := range 4 {
		file = strings.ReplaceAll(file, fmt.Sprint("WEEK", week), saturday.AddDate(0, 0, 7*week).Format(time.DateOnly))
	}
	if err := n.Call(ctx, http.MethodPatch, "/api/settings", settings, nil); err != nil {
		return err
	}
	return n.Call(ctx, http.MethodPost, "/api/imports", map[string]any{"file": []byte(file)}, nil)
}

// letter is a mail as the inbox shows it.
type letter struct{ At, To, Subject, HTML string }

// letters returns the mail that has arrived, newest first.
func (r *Receipts) letters() (all []letter) {
	receipts, _ := r.now()
	for _, receipt := range slices.Backward(receipts) {
		if m, err := mail.ReadMessage(bytes.NewReader(receipt.Body)); err == nil && receipt.Taken {
			subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject")) // the node has encoded it
			all = append(all, letter{receipt.At.Format(time.TimeOnly), m.Header.Get("To"), subject, htmlIn(m.Header.Get("Content-Type"), m.Body)})
		}
	}
	return all
}

// htmlIn returns the first HTML part of a mail, or "".
func htmlIn(contentType string, body io.Reader) string {
	kind, parameters, _ := mime.ParseMediaType(contentType) // any other part is skipped
	if kind == "text/html" {
		text, _ := io.ReadAll(body) // it is in memory
		return string(text)
	}
	for parts := multipart.NewReader(body, parameters["boundary"]); ; {
		part, err := parts.NextPart()
		if err != nil {
			return ""
		}
		if text := htmlIn(part.Header.Get("Content-Type"), part); text != "" {
			return text
		}
	}
}
