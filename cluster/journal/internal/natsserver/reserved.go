package natsserver

import (
	"reflect"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// ReleaseIDs releases the message IDs that a stream's leader reserved before it was last elected and never stored. It
// returns their number.
//
// A leader reserves an ID while it replicates the message. When it steps down, nats-server 2.15 releases only the
// reservations that follow the last stored ID (processStreamLeaderChange). If the server has already stored a message as
// a follower, it therefore releases none. Once it leads again, it refuses every retry of those messages with "duplicate
// message id is in process" until the deduplication window has passed.
//
// A new leader has applied all earlier terms, so their remaining reservations can no longer become messages.
func ReleaseIDs(srv *server.Server, stream string, elected time.Time) (released int, err error) {
	defer recoverAs(&err, "releasing the message IDs of stream "+stream)
	withIDs(srv, stream, func(ids reflect.Value) {
		seq, _ := ids.Type().Elem().Elem().FieldByName("seq")
		for iter := ids.MapRange(); iter.Next(); {
			entry := iter.Value().Elem()
			stored := entry.FieldByIndex(seq.Index).Uint() != 0
			if !stored && *fieldOf[int64](entry, "ts") < elected.UnixNano() {
				ids.SetMapIndex(iter.Key(), reflect.Value{})
				released++
			}
		}
	})
	return released, nil
}

// withIDs calls do with a stream's locked map of message IDs. It does nothing if the server has no replica of the stream.
func withIDs(srv *server.Server, stream string, do func(ids reflect.Value)) {
	set := reflect.Indirect(streamOf(srv, stream))
	if !set.IsValid() {
		return
	}
	mu := fieldOf[sync.Mutex](set, "ddMu")
	mu.Lock()
	defer mu.Unlock()
	do(expose(set.FieldByName("ddmap")).Elem())
}
