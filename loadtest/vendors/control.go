package vendors

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// control registers the /_sim/ routes that the package documentation lists.
func control(s *web, v Vendor) {
	show := func(pattern string, value func() any) {
		s.direct(pattern, func(*http.Request) reply { return jsonReply(http.StatusOK, value()) })
	}
	s.direct("GET /_sim/received", func(req *http.Request) reply {
		text := cmp.Or(req.URL.Query().Get("limit"), "100")
		limit, err := strconv.Atoi(text)
		if err != nil || limit < 1 {
			return refusal(fmt.Errorf("limit %.20q: must be a whole number of at least 1", text))
		}
		all := s.Received()
		views := []receiptView{}
		for _, r := range all[max(0, len(all)-limit):] {
			views = append(views, receiptView{Receipt: r, Body: string(r.Body)})
		}
		return jsonReply(http.StatusOK, views)
	})
	s.direct("GET /_sim/last", func(*http.Request) reply {
		for _, r := range slices.Backward(s.Received()) {
			if r.Taken {
				return textReply(http.StatusOK, "text/plain; charset=utf-8", strings.TrimRight(string(r.Body), "\r\n")+"\n")
			}
		}
		return reply{status: http.StatusNotFound}
	})
	show("GET /_sim/counts", func() any { return s.Counts() })
	show("GET /_sim/settings", func() any {
		in, secrets := v.Integration("sim-" + s.name)
		shown := map[string]string{}
		for name := range secrets {
			shown[name] = secrets.Current(name).Reveal()
		}
		return map[string]any{"integration": in, "secrets": shown}
	})
	show("GET /_sim/faults", func() any { return s.faults.List() })
	command(s, "POST /_sim/faults", func(_ context.Context, f Fault) (any, error) {
		if !CanAnswer(f.Status) {
			return nil, fmt.Errorf("status %d: must be from 200 to 599", f.Status)
		}
		s.faults.Add(f)
		return s.faults.List(), nil
	})
	show("DELETE /_sim/faults", func() any {
		s.faults.Clear()
		return s.faults.List()
	})
	command(s, "POST /_sim/webhook-faults", func(_ context.Context, f WebhookFault) (any, error) {
		s.faults.SpoilWebhooks(f)
		return f, nil
	})
	if keeper, ok := v.(Keeper); ok {
		show("GET /_sim/clients", func() any { return keeper.Clients() })
	}
	if sender, ok := v.(Sender); ok {
		command(s, "POST /_sim/send", func(ctx context.Context, o sendOrder) (any, error) { return sender.Send(ctx, o.To, o.Webhook) })
	}
}

type receiptView struct {
	Receipt
	Body string `json:"body"`
}

type sendOrder struct {
	To string `json:"to"`
	Webhook
}

// command serves a control request with a body. It requires the JSON content type, so that web pages cannot send such
// requests across origins.
func command[T any](s *web, pattern string, run func(context.Context, T) (any, error)) {
	s.direct(pattern, func(req *http.Request) reply {
		if media, _, err := mime.ParseMediaType(req.Header.Get("Content-Type")); err != nil || media != "application/json" {
			return refusal(errors.New("the Content-Type must be application/json"))
		}
		var body T
		dec := json.NewDecoder(http.MaxBytesReader(nil, req.Body, maxCallBytes))
		dec.DisallowUnknownFields()
		if err := dec.Decode(&body); err != nil {
			return refusal(err)
		}
		result, err := run(req.Context(), body)
		if err != nil {
			return refusal(err)
		}
		return jsonReply(http.StatusOK, result)
	})
}

func refusal(err error) reply { return errorReply(http.StatusBadRequest, err.Error()) }
