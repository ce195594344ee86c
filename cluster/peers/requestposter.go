package peers

import (
	"context"
	"errors"
	"strings"
	"time"
)

// ackTimeout is how long a batch that is sent as a request can delay the next one.
const ackTimeout = time.Second

// requestPoster carries batches over a Log that has no posts. Each batch is a request with an empty response.
type requestPoster struct {
	log   Log
	alive context.Context
}

func (r requestPoster) Post(destination string, message []byte) error {
	ctx, cancel := context.WithTimeout(r.alive, ackTimeout)
	defer cancel()
	_, there, err := r.log.Request(ctx, strings.TrimSuffix(destination, repliesSuffix), message)
	switch {
	case ctx.Err() != nil: // the batch may have arrived; if not, a probe reports the loss
		return nil
	case err == nil && !there:
		return errors.New(notConnected)
	}
	return err
}

func (r requestPoster) HandlePosts(handle func(message []byte), _ func(node string)) error {
	return r.log.HandleRequests(func(request []byte, answer func([]byte) error) {
		handle(request)
		_ = answer(nil) // without it, the sender continues after ackTimeout
	})
}
