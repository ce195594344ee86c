package ws

// The two decoders of a publish command.
var (
	ReadPublication   = readPublication
	DecodePublication = decodePublication
)

// Difference exposes difference to the tests.
func Difference(before, after []byte) []byte { return difference(before, after) }

// ParseJWKS returns how many keys a document has.
func ParseJWKS(data []byte) (int, error) {
	keys, err := parseJWKS(data)
	return len(keys), err
}
