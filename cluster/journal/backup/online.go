package backup

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/nats-io/nats-server/v2/server/archive"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// JetStream's snapshot ends at the sequence that was last when it began. If a message is replaced before the snapshot has reached it,
// as a wedding is by each change, the snapshot has neither version. An online backup therefore reads on to the end of the stream.

// replacesMessages reports whether a stream's messages can give way to later ones with the same data, or a newer version of it.
func replacesMessages(name string) bool { return name != layout.Events && name != layout.Records }

// snapshotToEnd is like snapshot, but adds the messages that have been stored meanwhile.
func (cp *Copier) snapshotToEnd(ctx context.Context, name string, to io.Writer) (BackedUpStream, error) {
	var s BackedUpStream
	r, w := io.Pipe()
	received := make(chan error, 1)
	go func() {
		var err error
		s, err = cp.snapshot(ctx, name, w)
		w.CloseWithError(err)
		received <- err
	}()
	err := copySnapshot(to, r, func(out *archive.Writer, head *archive.Header, payload io.Reader) (io.Reader, error) {
		if head.Name != "" {
			return payload, nil
		}
		if _, err := io.Copy(io.Discard, r); err != nil { // s is complete after this, and the server no longer waits
			return nil, err
		}
		return payload, cp.appendRest(ctx, out, &s)
	})
	_ = r.Close()
	if cause := <-received; cause != nil && !errors.Is(cause, io.ErrClosedPipe) {
		return s, cause
	}
	return s, err
}

// appendRest writes a stream's messages after its snapshot, and adds them to its state. If writers keep ahead of it, it stops well past
// the messages that were stored during the snapshot. Only data that was replaced faster than it could be read is then missing.
func (cp *Copier) appendRest(ctx context.Context, out *archive.Writer, s *BackedUpStream) error {
	if s.State.Msgs == 0 {
		return nil // none can be missing, and the server restores no message into a stream that never had one
	}
	last, err := cp.Conns.Jet.LastSequence(ctx, s.Name)
	if err != nil {
		return err
	}
	stored := max(last, s.State.LastSeq) - s.State.LastSeq
	for range 4*stored + 1000 {
		m, err := cp.Conns.Jet.Find(ctx, s.Name, jsclient.Next(">", s.State.LastSeq+1))
		if err != nil || m.Seq == 0 {
			return err
		}
		if err := appendMessage(out, m); err != nil {
			return err
		}
		s.State.LastSeq = m.Seq
		s.State.Msgs++
		s.State.Bytes += uint64(messageOverhead + len(m.Subject) + len(m.Header) + len(m.Data))
	}
	return nil
}

// messageOverhead is the most bytes that a stored message takes besides its subject, headers and data.
const messageOverhead = 34

func appendMessage(out *archive.Writer, m jsclient.Message) error {
	head := &archive.Header{
		Name: m.Subject, Timestamp: m.Time.UnixNano(), Sequence: m.Seq, HeaderSize: int64(len(m.Header)), PayloadSize: int64(len(m.Data)),
	}
	if err := out.WriteHeader(head); err != nil {
		return err
	}
	_, err := out.Write(slices.Concat(m.Header, m.Data))
	return err
}
