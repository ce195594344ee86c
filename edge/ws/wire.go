package ws

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

// wire is the encoding of a client's frames. A frame is one reply or push together with its delimiter, so queued
// frames can be joined by concatenation.
type wire uint8

const (
	// JSON replies, each preceded by a newline. The first newline of a message is not sent.
	wireJSON wire = iota
	// Protobuf replies, each preceded by its length.
	wireProtobuf
	// JSON pushes, each preceded by a newline, for receive-only clients.
	wirePush
	// Pushes as server-sent events with IDs, for receive-only clients of a single channel.
	wireSSE
	wires // the number of encodings
)

// String returns the protocol's name.
func (w wire) String() string {
	if w == wireProtobuf {
		return "protobuf"
	}
	return "json"
}

// twoWay reports whether the client can send commands.
func (w wire) twoWay() bool { return w < wirePush }

// ping is an empty reply: the server's ping.
func (w wire) ping() []byte { return w.encode(&protocol.Reply{}) }

func (w wire) encode(r *protocol.Reply) []byte {
	if !w.twoWay() {
		return w.encodePush(r)
	}
	if w == wireProtobuf {
		size := r.SizeCF()
		b := binary.AppendUvarint(make([]byte, 0, size+binary.MaxVarintLen32), uint64(size))
		_, _ = r.MarshalToSizedBufferCF(b[len(b) : len(b)+size]) // cannot fail: the buffer is large enough
		return b[:len(b)+size]
	}
	return withoutCR(r.AppendJSON([]byte{'\n'}))
}

// encodePush encodes a frame for a receive-only client. Such clients get only pushes, so the connect reply is
// converted to one.
func (w wire) encodePush(r *protocol.Reply) []byte {
	p := r.Push
	if p == nil {
		p = &protocol.Push{}
	}
	if c := r.Connect; c != nil {
		p.Connect = &protocol.Connect{
			Client: c.Client, Version: c.Version, Subs: c.Subs, Expires: c.Expires, Ttl: c.Ttl, Ping: c.Ping,
		}
	}
	if w == wirePush {
		return withoutCR(p.AppendJSON([]byte{'\n'}))
	}
	b := []byte("data: ")
	for _, sub := range p.GetConnect().GetSubs() { // there is exactly one
		at := sub.Offset
		for _, missed := range sub.Publications {
			at = max(at, missed.Offset) // a "latest" publication has offset 0
		}
		b = append(positionLine(at, sub.Epoch), b...)
	}
	if sub := p.Subscribe; sub != nil {
		b = append(positionLine(sub.Offset, sub.Epoch), b...)
	}
	return append(withoutCR(p.AppendJSON(b)), "\n\n"...)
}

// withoutCR removes the carriage returns from a JSON frame, because they end a line of a server-sent event. They can
// only be whitespace in embedded JSON, from which package protocol has already removed the newlines.
func withoutCR(frame []byte) []byte {
	if bytes.IndexByte(frame, '\r') < 0 {
		return frame
	}
	return bytes.ReplaceAll(frame, []byte("\r"), nil)
}

// positionLine returns the SSE id line, which a browser sends back as Last-Event-ID when it reconnects.
func positionLine(offset uint64, epoch string) []byte {
	return fmt.Appendf(nil, "id: %d:%s\n", offset, epoch)
}

// frames caches the encodings of a push that goes to many clients. It is not safe for concurrent use. A nil
// *frames has nothing to send.
type frames struct {
	push  *protocol.Push
	epoch string // set for a publication
	of    [wires][]byte

	changes *deltaFrames // nil if there are no delta subscribers
}

// on returns the frame for a wire, nil if there is none.
func (f *frames) on(w wire) []byte {
	if f == nil {
		return nil
	}
	if f.of[w] == nil {
		f.of[w] = w.encode(&protocol.Reply{Push: f.push})
		if w == wireSSE && f.push.Pub != nil {
			f.of[w] = append(positionLine(f.push.Pub.Offset, f.epoch), f.of[w]...)
		}
	}
	return f.of[w]
}

// framesOf returns the frames that carry an entry to the subscribers of name. It returns nil if the entry is not
// JSON, because such a foreign entry would break every client's parser.
func framesOf(name, epoch string, e eventlog.Entry) *frames {
	p := publicationOf(name, e)
	if p == nil {
		return nil
	}
	return &frames{push: &protocol.Push{Channel: name, Pub: p}, epoch: epoch}
}

// publicationOf converts an entry for the subscribers of name, or returns nil if the entry is not JSON. The
// result names the publisher if that was a client, and the channel if name is a pattern.
func publicationOf(name string, e eventlog.Entry) *protocol.Publication {
	var from struct {
		Source string `json:"source"`
		Client string `json:"client"`
	}
	if event.Decode(e.Data, &from) != nil && !json.Valid(e.Data) {
		return nil
	}
	p := &protocol.Publication{Data: event.Public(e.Data), Offset: e.Seq}
	if user, ok := strings.CutPrefix(from.Source, clientSource); ok {
		p.Info = &protocol.ClientInfo{User: user, Client: from.Client}
	}
	if e.Channel != name {
		p.Channel = e.Channel
	}
	return p
}

// publicationsOf converts entries, skipping those that are not JSON.
func publicationsOf(channel string, entries []eventlog.Entry) []*protocol.Publication {
	out := make([]*protocol.Publication, 0, len(entries))
	for _, e := range entries {
		if p := publicationOf(channel, e); p != nil {
			out = append(out, p)
		}
	}
	return out
}

var errNotUTF8 = errors.New("the message is not valid UTF-8")

// each calls do for each command in a message. JSON commands are separated by newlines, and their strings point
// into data. It stops at the first malformed command or when do returns false.
func (w wire) each(data []byte, do func(*protocol.Command) bool) error {
	var d protocol.CommandDecoder = protocol.NewProtobufCommandDecoder(data)
	if w == wireJSON {
		if !utf8.Valid(data) {
			return errNotUTF8
		}
		d = protocol.NewJSONCommandDecoder(data)
	}
	for {
		cmd, err := d.Decode()
		end := errors.Is(err, io.EOF) // returned together with the last command
		if err != nil && !end {
			return err
		}
		if cmd == nil {
			return io.ErrUnexpectedEOF
		}
		if !do(cmd) || end {
			return nil
		}
	}
}
