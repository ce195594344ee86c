package jsclient

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Message is a message as returned by a stream's leader.
type Message struct {
	Subject string    `json:"subject"`
	Seq     uint64    `json:"seq"`
	Data    []byte    `json:"data"`
	Header  []byte    `json:"hdrs"`
	Time    time.Time `json:"time"`
}

// At is the query for the message with a sequence.
func At(seq uint64) string { return `"seq":` + strconv.FormatUint(seq, 10) }

// Next is the query for a subject's first message at or after a sequence.
func Next(subject string, seq uint64) string {
	return At(seq) + `,"next_by_subj":` + strconv.Quote(subject)
}

// Last is the query for a subject's newest message. For the subject ">", the server reads the stream's last sequence
// without searching, so it finds nothing if that message was deleted (LoadLastMsg in nats-server 2.15).
func Last(subject string) string { return `"last_by_subj":` + strconv.Quote(subject) }

// Newest returns the sequence of the newest message that matches subject, or 0 if there is none.
func (c *Client) Newest(ctx context.Context, name, subject string) (uint64, error) {
	m, err := c.Find(ctx, name, Last(subject))
	if err != nil || m.Seq > 0 || subject != ">" {
		return m.Seq, err
	}
	// See Last. Together these two match every subject too, and the server does search for them.
	long, err := c.Newest(ctx, name, "*.>")
	if err != nil {
		return 0, err
	}
	short, err := c.Newest(ctx, name, "*")
	return max(long, short), err
}

// LastSequence returns the sequence of a stream's latest write, even if that message was deleted. It is 0 only if the
// stream was never written to. Unlike Bounds, it accepts only the leader's response.
func (c *Client) LastSequence(ctx context.Context, name string) (uint64, error) {
	if m, err := c.Find(ctx, name, Last(">")); err != nil || m.Seq > 0 {
		return m.Seq, err
	}
	var info jetstream.StreamInfo
	err := c.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		check := c.freshness.Begin(name, c.Resumes.Load())
		answer, err := c.AskLeader(ctx, "INFO."+name, "")
		if err != nil {
			return err
		}
		info = jetstream.StreamInfo{}
		if err := DecodeResponse(answer, &info); err != nil {
			return err
		}
		return check(&info)
	})
	return info.State.LastSeq, err
}

// Find is like GetFromLeader, but returns the zero Message and no error if there is none.
func (c *Client) Find(ctx context.Context, name, which string) (Message, error) {
	m, err := c.GetFromLeader(ctx, name, which)
	if errors.Is(stream.KindOf(err), stream.ErrNotFound) {
		return Message{}, nil
	}
	return m, err
}

// LastOfEach reads from the leader the last message on each subject that begins with prefix. The keys are the rest of the subjects.
func (c *Client) LastOfEach(ctx context.Context, name, prefix string) (map[string]Message, error) {
	last := map[string]Message{}
	for from := uint64(1); ; {
		m, err := c.Find(ctx, name, Next(prefix+">", from))
		if err != nil || m.Seq == 0 {
			return last, err
		}
		last[strings.TrimPrefix(m.Subject, prefix)] = m
		from = m.Seq + 1
	}
}

// GetFromLeader reads one message from the stream's leader, which never lags. which is a query from At, Next or Last.
func (c *Client) GetFromLeader(ctx context.Context, name, which string) (Message, error) {
	var a struct {
		Error   *jetstream.APIError `json:"error"`
		Message Message             `json:"message"`
	}
	err := c.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		answer, err := c.AskLeader(ctx, "MSG.GET."+name, which)
		if err != nil {
			return err
		}
		a.Error = nil // of the previous attempt
		if err := json.Unmarshal(answer, &a); err != nil {
			return err
		}
		if a.Error != nil {
			return a.Error
		}
		return nil
	})
	return a.Message, err
}

// Has reports whether the stream's leader has a message with a subject in its index. It reads no message.
func (c *Client) Has(ctx context.Context, name, subject string) (bool, error) {
	var info struct {
		Total int `json:"total"` // of the matching subjects
	}
	err := c.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		answer, err := c.AskLeader(ctx, "INFO."+name, `"subjects_filter":`+strconv.Quote(subject))
		if err != nil {
			return err
		}
		return DecodeResponse(answer, &info)
	})
	return info.Total > 0, err
}

// AskLeader calls a JetStream stream API and returns the stream leader's response. While there is no meta leader,
// the other servers respond immediately with an error. AskLeader ignores those and keeps waiting.
func (c *Client) AskLeader(ctx context.Context, api, what string) (answer []byte, err error) {
	subject, body := "$JS.API.STREAM."+api, []byte("{"+what+"}")
	m, err := c.Query.RequestWithContext(ctx, subject, body)
	if err != nil {
		return nil, err
	}
	if !c.Replicated() || !leaderless(m.Data) {
		return m.Data, nil
	}
	sub, stop, err := Ask(c.Query, subject, body)
	if err != nil {
		return nil, err
	}
	defer stop()
	for {
		m, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return nil, err
		}
		if !leaderless(m.Data) {
			return m.Data, nil
		}
	}
}

// Call calls a JetStream API that nats.go does not wrap, and decodes the response. It waits for at most Timeout.
func Call(ctx context.Context, nc *nats.Conn, subject string, request, response any) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	body, _ := json.Marshal(request) // the API's requests always encode
	m, err := nc.RequestWithContext(ctx, subject, body)
	if err != nil {
		return err
	}
	return DecodeResponse(m.Data, response)
}

// Ask sends a request that can have many responses, and returns the subscription for them. The caller must call stop.
func Ask(nc *nats.Conn, subject string, body []byte) (responses *nats.Subscription, stop func(), err error) {
	if responses, err = nc.SubscribeSync(nc.NewInbox()); err != nil {
		return nil, nil, err
	}
	stop = func() { _ = responses.Unsubscribe() }
	if err = nc.PublishRequest(subject, responses.Subject, body); err != nil {
		stop()
	}
	return responses, stop, err
}

// codeNotAvailable means that JetStream is temporarily unavailable; see errors.json of nats-server.
const codeNotAvailable jetstream.ErrorCode = 10008

// leaderless reports whether a response says that the cluster has no meta leader.
func leaderless(answer []byte) bool {
	return logerr.HasCode(DecodeResponse(answer, new(struct{})), codeNotAvailable)
}

// DecodeResponse returns the error in a JetStream API response. If there is none, it decodes the response into v.
func DecodeResponse(answer []byte, v any) error {
	var a struct {
		Error *jetstream.APIError `json:"error"`
	}
	if err := json.Unmarshal(answer, &a); err != nil {
		return err
	}
	if a.Error != nil {
		return a.Error
	}
	return json.Unmarshal(answer, v)
}
