// Package journaltest builds the messages of earlier releases for tests.
package journaltest

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"strconv"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Layered is set in the revision of a wedding that is stored as a base.
const Layered uint64 = 1 << 62

// Base returns the message with which releases 1.5 and 1.6 replace a revision of a large wedding.
func Base(id string, data []byte, revision uint64) *nats.Msg {
	body := binary.BigEndian.AppendUint64([]byte("\xfe\x7f"), revision&^Layered)
	body = append(body, "\xff\x7f"...)
	body = binary.AppendUvarint(body, uint64(len(id)))
	body = append(body, id...)
	return message("wed.", id, append(body, s2.Encode(nil, data)...), revision)
}

// Overlay returns the message with which release 1.5 saves a wedding whose last kept bytes are those of its base.
func Overlay(id string, data []byte, kept int, revision uint64) *nats.Msg {
	beginning, end := data[:len(data)-kept], data[len(data)-kept:]
	body := binary.BigEndian.AppendUint64(nil, revision&^Layered)
	body = binary.BigEndian.AppendUint64(body, uint64(len(end)))
	body = binary.BigEndian.AppendUint64(body, xxhash.Sum64(end))
	return message("wedover.", id, append(body, s2.Encode(nil, beginning)...), revision)
}

// message returns a message that the log stores only if the wedding is at a revision.
func message(prefix, id string, body []byte, revision uint64) *nats.Msg {
	sum := sha256.Sum256([]byte(id))
	key := base64.RawURLEncoding.EncodeToString(sum[:16])
	header := nats.Header{}
	header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(revision&^Layered, 10))
	if revision&Layered != 0 {
		header.Set(jetstream.ExpectedLastSubjSeqSubjHeader, "*."+key)
	}
	return &nats.Msg{Subject: prefix + key, Header: header, Data: body}
}
