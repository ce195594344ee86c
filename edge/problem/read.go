package problem

import "io"

// preallocBytes is the most memory that is allocated based on Content-Length alone.
const preallocBytes = 64 << 10

// readAll is like io.ReadAll, but preallocates the announced length, plus one byte to detect EOF.
func readAll(r io.Reader, announced int64) ([]byte, error) {
	b := make([]byte, 0, max(min(announced, preallocBytes)+1, 512))
	for {
		n, err := r.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		if err == io.EOF {
			return b, nil
		}
		if err != nil {
			return nil, err
		}
		if len(b) == cap(b) {
			b = append(b, 0)[:len(b)]
		}
	}
}
