package event

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
)

// logJSONOptions holds the JSON options for the log. The output matches encoding/json, except that HTML characters are
// not escaped, because escaping could grow a payload beyond the size that was accepted. Decoding is as lenient
// as encoding/json, except that field names are case-sensitive.
var logJSONOptions = json.JoinOptions(
	json.Deterministic(true), json.FormatNilSliceAsNull(true), json.FormatNilMapAsNull(true), jsonv1.OmitEmptyWithLegacySemantics(true),
	jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true), jsontext.PreserveRawStrings(true),
)

// Encode encodes v in the JSON format of the log.
func Encode(v any) ([]byte, error) { return json.Marshal(v, logJSONOptions) }

// EncodeLarge is like Encode, and avoids copying a result of up to size bytes.
func EncodeLarge(v any, size int) ([]byte, error) {
	buf := bytes.NewBuffer(make([]byte, 0, size))
	err := json.MarshalWrite(buf, v, logJSONOptions)
	return buf.Bytes(), err
}

// Decode decodes JSON from the log into v.
func Decode(data []byte, v any) error { return json.Unmarshal(data, v, logJSONOptions) }

// DecodeRecord decodes a record. It ignores unknown fields, so it can read records from a newer release. It
// returns an error if data is not a record or has no content that this release recognizes.
func DecodeRecord(data []byte) (*Record, error) {
	r := new(Record)
	if err := Decode(data, r); err != nil {
		return nil, err
	}
	if r.Empty() {
		return nil, errors.New("the record has no content that this release recognizes")
	}
	return r, nil
}
