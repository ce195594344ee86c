package blockfile

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"
)

// record encodes a message with headers, as the server does. The journal's power cut tests read real blocks.
func (k Key) record(seq uint64, subject, header, body []byte) []byte {
	r := binary.LittleEndian.AppendUint32(nil, uint32(emptyRecord+len(subject)+4+len(header)+len(body))|hasHeaders)
	r = binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(r, seq), 1)
	r = append(binary.LittleEndian.AppendUint16(r, uint16(len(subject))), subject...)
	r = slices.Concat(binary.LittleEndian.AppendUint32(r, uint32(len(header))), header, body)
	return append(r, k.hasher().checksum(r[4:20], subject, header, body)...)
}

// Whatever follows a message does not hide it, and a message that is cut short is never returned.
func FuzzMessages(f *testing.F) {
	key := KeyOf("WED", 7)
	f.Add([]byte("body"), key.Tombstone(5, time.Unix(1, 0)))
	f.Add([]byte{}, make([]byte, 64))
	f.Fuzz(func(t *testing.T, body, rest []byte) {
		record := key.record(9, []byte("wed.a"), []byte("header"), body)
		all := key.Messages(slices.Concat(key.record(8|isErased, nil, nil, body), record, rest))
		if len(all) == 0 || all[0].Seq != 9 || all[0].Subject != "wed.a" || string(all[0].Header) != "header" || !slices.Equal(all[0].Body, body) {
			t.Errorf("the messages are %+v", all)
		}
		if all := key.Messages(record[:len(record)-1]); len(all) > 0 {
			t.Errorf("a torn record gave %+v", all)
		}
	})
}

// Whatever lies between two records, both are kept. An erasure in a later version of the block wins.
func FuzzMerge(f *testing.F) {
	key := KeyOf("WED", 7)
	f.Add(make([]byte, 600))
	f.Add([]byte("\xff\x00\x00\x80 is not a record"))
	f.Fuzz(func(t *testing.T, between []byte) {
		first, second := key.record(1, []byte("a"), nil, []byte("secret")), key.record(2, []byte("b"), nil, nil)
		erased, damaged := key.record(1|isErased, nil, nil, nil), slices.Concat(first, between, second)
		if !slices.Equal(key.Merge(damaged), slices.Concat(first, second)) {
			t.Error("an intact record was lost")
		}
		if !slices.Equal(key.Merge(damaged, erased), slices.Concat(erased, second)) {
			t.Error("an erased record came back")
		}
	})
}

// A block that only begins like a compressed one keeps its checksum, so that the damage is found.
func FuzzDecompress(f *testing.F) {
	f.Add([]byte{})
	f.Add([]byte("\x05no S2 stream, and a checksum"))
	f.Add([]byte("\x00checksum"))
	f.Fuzz(func(t *testing.T, rest []byte) {
		block := slices.Concat([]byte(compressedPrefix), rest)
		checksum := block[max(0, len(block)-ChecksumBytes):]
		if got := Decompress(block); !slices.Equal(got[max(0, len(got)-len(checksum)):], checksum) {
			t.Errorf("%q became %q", block, got)
		}
	})
}
