package weddingstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/cluster/stream"
)

// A large record may be stored as a base and an overlay. The base is a complete record. The overlay is a second message that
// replaces the beginning of the base, so a save need not repeat an end that has not changed. A new base outdates the overlay.
//
// Each save writes one of the two messages. The record's revision is the higher of their sequences.
//
// Release 1.5 writes both, and release 1.6 writes bases. Later releases only read and replace them.

const (
	// baseMark begins the body of a base. The revision that the base has replaced and a compressed record follow.
	baseMark = "\xfe\x7f"
	// layered is set in the revision of a record with a base. All who try to replace one revision then name the same
	// subjects in their condition, which JetStream needs to detect concurrent writes.
	layered uint64 = 1 << 62
)

// overlayHeader precedes the S2 block of an overlay.
type overlayHeader struct {
	// Replaces is the revision before the overlay. It orders the overlay and the base. Their own sequences cannot, because
	// the repair after a power cut stores a message again.
	Replaces uint64
	Kept     uint64 // the length of the base's end that stays
	Checksum uint64 // of that end
}

// bothSubjects returns the filter for a record and its overlay.
func bothSubjects(key string) string { return "*." + key }

// record is a wedding's stored value.
type record struct {
	stream.Value
	replaces uint64 // the revision before its base
	overlaid bool   // Data includes an overlay
}

// recordOf decodes a message with RecordPrefix.
func recordOf(body []byte, seq uint64) (r record, err error) {
	r.Revision = seq
	if rest, ok := bytes.CutPrefix(body, []byte(baseMark)); ok && len(rest) >= 8 {
		r.Revision |= layered
		r.replaces = binary.BigEndian.Uint64(rest)
		body = rest[8:]
	}
	r.Key, r.Data, err = decodeRecord(body)
	return r, err
}

// apply adds an overlay to a base, unless the overlay is outdated, empty or made for another base.
func (r *record) apply(overlay []byte) {
	var header overlayHeader
	n, err := binary.Decode(overlay, binary.BigEndian, &header)
	if err != nil || header.Replaces <= r.replaces || header.Kept > uint64(len(r.Data)) {
		return
	}
	end := r.Data[uint64(len(r.Data))-header.Kept:]
	if beginning, ok := decompress(overlay[n:]); ok && xxhash.Sum64(end) == header.Checksum {
		r.Data = slices.Concat(beginning, end)
		r.overlaid = true
	}
}

// readRecord returns the current record with a key.
func (s *Store) readRecord(ctx context.Context, key string) (record, error) {
	body, seq, err := s.read(ctx, RecordPrefix+key)
	if err != nil {
		return record{}, err
	}
	r, err := recordOf(body, seq)
	if err != nil {
		return r, err
	}
	return s.withOverlay(ctx, key, r)
}

// withOverlay completes a record that has just been read.
func (s *Store) withOverlay(ctx context.Context, key string, r record) (record, error) {
	if r.Revision&layered == 0 {
		return r, nil
	}
	overlay, seq, err := s.read(ctx, OverlayPrefix+key)
	if err != nil {
		return r, ignoreMissing(err)
	}
	base := r.Revision &^ layered
	r.Revision = max(base, seq) | layered
	r.apply(overlay)
	if r.overlaid || seq < base {
		return r, nil
	}
	newest, err := s.jet.Newest(ctx, Records, RecordPrefix+key)
	if err != nil || newest == base {
		return r, err
	}
	return s.readRecord(ctx, key) // the base was replaced between the two reads
}

// beginningOf returns the data in an overlay, or false if the overlay is empty or damaged.
func beginningOf(overlay []byte) ([]byte, bool) {
	return decompress(overlay[min(len(overlay), binary.Size(overlayHeader{})):])
}

// clearOutdatedOverlay empties an overlay that its record does not use, because it may have data that has since been erased.
// If it were deleted, a crash could bring its predecessor back.
func (s *Store) clearOutdatedOverlay(ctx context.Context, key string) error {
	overlay, seq, err := s.readLast(ctx, OverlayPrefix+key)
	if err != nil || len(overlay) == 0 {
		return ignoreMissing(err)
	}
	for {
		r, err := s.readRecord(ctx, key)
		switch {
		case errors.Is(stream.KindOf(err), stream.ErrNotFound): // its removal was interrupted
			return s.cfg.Log.Remove(ctx, Records, seq, true)
		case err != nil, r.overlaid:
			return err
		}
		_, err = s.write(ctx, OverlayPrefix, key, nil, r.Revision)
		if !errors.Is(stream.KindOf(err), stream.ErrConflict) {
			return err
		}
	}
}

func ignoreMissing(err error) error {
	if errors.Is(stream.KindOf(err), stream.ErrNotFound) {
		return nil
	}
	return err
}
