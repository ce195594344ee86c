package peers

// Frame is a request or response.
type Frame = frame

// Decode reads a message.
func Decode(data []byte) (*Frame, error) { return decode(data) }

// Encode writes a message.
func Encode(f *Frame) ([]byte, error) { return f.encode(), nil }
