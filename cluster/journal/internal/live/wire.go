package live

import (
	"encoding/binary"
	"errors"
)

// ControlPrefix begins the subject of every message to or from the broadcaster that is not an event.
const ControlPrefix = "caster."

// Every node subscribes to beats and erasures.
const (
	beatPrefix    = ControlPrefix + "beat."  // followed by the sender's ID
	erasedSubject = ControlPrefix + "erased" // a sorted JSON array of sequences
	askSubject    = ControlPrefix + "ask"    // only a broadcaster responds
)

// beat reports that the sender has broadcast the events above After, up to UpTo. It is sent as JSON.
type beat struct {
	Rank    Rank              `json:"rank"`
	After   uint64            `json:"after"`
	UpTo    uint64            `json:"upTo"`
	Newest  map[uint64]uint64 `json:"newest,omitempty"`  // the newest of those events, by channelKey
	Leaving bool              `json:"leaving,omitempty"` // the sender is shutting down
}

// A broadcast event begins with its Seq, Prev and Since, in big-endian order. The stored bytes follow.
const entryHeader = 3 * 8

var errNotAnEntry = errors.New("it does not begin with a valid position in the log")

func appendEntry(b []byte, e Entry) []byte {
	for _, n := range []uint64{e.Seq, e.Prev, e.Since} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return append(b, e.Data...)
}

// decodeEntry returns an entry without its channel. The entry shares b.
func decodeEntry(b []byte) (Entry, error) {
	if len(b) < entryHeader {
		return Entry{}, errNotAnEntry
	}
	e := Entry{Seq: binary.BigEndian.Uint64(b), Prev: binary.BigEndian.Uint64(b[8:]), Since: binary.BigEndian.Uint64(b[16:]), Data: b[entryHeader:]}
	if e.Seq <= max(e.Prev, e.Since) || e.Seq>>53 != 0 { // text would otherwise pass for a huge sequence
		return Entry{}, errNotAnEntry
	}
	return e, nil
}
