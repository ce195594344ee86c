package peers

// Frame is a request or response.
type Frame = frame

// Decode reads a message.
func Decode(data []byte) (*Frame, error) { return decode(data) }

// Encode writes a message.
func Encode(f *Frame) ([]byte, error) { return f.encode(), nil }

// EncodeBatch writes a batch.
func EncodeBatch(frames ...*Frame) []byte { return batch{From: "n1", Frames: frames}.encode() }

// DecodeBatch reads a batch.
func DecodeBatch(data []byte) ([]*Frame, error) {
	b, err := decodeBatch(data)
	return b.Frames, err
}
