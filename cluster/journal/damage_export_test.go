package journal

import "context"

// VerifyStream verifies this node's files of a stream.
func (j *Journal) VerifyStream(ctx context.Context, name string) error {
	return j.Integrity.VerifyStream(ctx, name)
}
