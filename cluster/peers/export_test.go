package peers

// Frame is a request or response.
type Frame = frame

// EncodeBatch writes a batch.
func EncodeBatch(frames ...*Frame) []byte { return batch{From: "n1", Frames: frames}.encode() }

// DecodeBatch reads a batch.
func DecodeBatch(data []byte) ([]*Frame, error) {
	b, err := decodeBatch(data)
	return b.Frames, err
}
