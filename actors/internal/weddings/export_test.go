package weddings

// The stored form of a record.
var (
	EncodeRecord = encode
	DecodeRecord = decode
)

// Sweep is the periodic pass over all records.
var Sweep = (*Service).sweep
