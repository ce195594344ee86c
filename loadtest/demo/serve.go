package demo

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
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

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

var (
	//go:embed season.csv
	season string
	//go:embed inbox.html
	inboxPage string
)

const plannerName = "Lindenhof Weddings (sample data)"

// Serve gives a node a simulated mail account and CRM, a sample season and its delivery history, and serves the mail on a page until ctx is done.
// It calls ready with that page's URL.
func Serve(ctx context.Context, n Node, ready func(inbox string)) error {
	receipts := &Receipts{}
	sims, err := vendors.StartAll(ctx, vendors.Config{Notify: receipts.Add})
	if err != nil {
		return err
	}
	return errors.Join(must.Catch(func() {
		isNew := connectCRM(ctx, n, sims)
		enterSeason(ctx, n, sims)
		weddings := planSeason(ctx, n)
		if isNew && n.Record != nil {
			recordHistory(ctx, n, sims, weddings)
		}
		answerSeason(ctx, n, weddings, receipts)
		l := must.Get(new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0"))
		page := template.Must(template.New("").Parse(inboxPage))
		server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = page.Execute(w, receipts.letters()) // the browser may have gone
		})}
		defer context.AfterFunc(ctx, func() { _ = server.Close() })()
		ready("http://" + l.Addr().String())
		if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			must.Do(err)
		}
	}), sims.Close())
}

// enterSeason sets the node up, and imports weddings on the next Saturdays.
func enterSeason(ctx context.Context, n Node, sims *vendors.Set) {
	account, secrets := sims.Email.Integration(PlannerAccount)
	account.Name = "Mail (sample data)"
	var mailSettings map[string]any
	must.Do(json.Unmarshal(account.Settings, &mailSettings))
	mailSettings["planner"] = plannerName
	account.Settings = must.Get(json.Marshal(mailSettings))
	must.Do(n.Connect(ctx, account, secrets))
	settings := map[string]any{"name": plannerName, "timeZone": "Europe/Berlin", "url": n.URL, "accounts": []string{PlannerAccount}, "plannerEmail": "planner@agency.test"}
	file, saturday := season, time.Now().AddDate(0, 0, 7-(int(time.Now().Weekday())+1)%7)
	for week := range 4 {
		file = strings.ReplaceAll(file, fmt.Sprint("WEEK", week), saturday.AddDate(0, 0, 7*week).Format(time.DateOnly))
	}
	must.Do(n.Call(ctx, http.MethodPatch, "/api/settings", settings, nil))
	must.Do(n.Call(ctx, http.MethodPost, "/api/imports", map[string]any{"file": []byte(file)}, nil))
}

// letter is a mail as the inbox shows it.
type letter struct{ At, To, Subject, HTML string }

// letters returns the mail that has arrived, newest first.
func (r *Receipts) letters() (all []letter) {
	receipts, _ := r.now()
	for _, receipt := range slices.Backward(receipts) {
		if l, ok := letterOf(receipt); ok {
			all = append(all, l)
		}
	}
	return all
}

// letterOf reads a mail that the simulator has accepted. ok is false for any other receipt.
func letterOf(r vendors.Receipt) (l letter, ok bool) {
	m, err := mail.ReadMessage(bytes.NewReader(r.Body))
	if err != nil || !r.Taken || m.Header.Get("To") == "" { // a line of JSON reads as a header too
		return l, false
	}
	subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject")) // the node has encoded it
	return letter{r.At.Format(time.TimeOnly), m.Header.Get("To"), subject, htmlIn(m.Header.Get("Content-Type"), m.Body)}, true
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
