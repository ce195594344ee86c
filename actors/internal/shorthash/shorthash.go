// Package shorthash derives short keys and IDs from text. They are stored, so the result must not change.
package shorthash

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
)

// Of returns the first bytes of a text's SHA-256, in hexadecimal.
func Of(text string, bytes int) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:bytes])
}

// Number returns the first eight bytes of the SHA-256 of a list of texts.
func Number(texts ...string) uint64 {
	all := make([]byte, 0, 2048)
	for _, text := range texts {
		all = append(binary.AppendUvarint(all, uint64(len(text))), text...)
	}
	sum := sha256.Sum256(all)
	return binary.BigEndian.Uint64(sum[:])
}
