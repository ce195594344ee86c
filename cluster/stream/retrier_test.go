package stream_test

import (
	"context"
	"errors"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/stream"
)

func TestOnlyARepeatedWriteWaitsForAnUncommittedOne(t *testing.T) {
	t.Parallel()
	uncommitted := &jetstream.APIError{Code: 400, ErrorCode: jetstream.JSErrCodeStreamWrongLastSequenceConstant}
	committed := &jetstream.APIError{Code: 400, ErrorCode: jetstream.JSErrCodeStreamWrongLastSequence}
	for name, responses := range map[string][]error{
		"first attempt":                {uncommitted},
		"the other write is committed": {nats.ErrTimeout, uncommitted, committed},
		"the other write is lost":      {nats.ErrTimeout, uncommitted, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := stream.NewRetrier(nil, within, func() bool { return false }, nil)
			defer r.Close()
			attempts := 0
			err := r.Write(t.Context(), func(context.Context) error {
				attempts++
				return responses[attempts-1]
			})
			if want := responses[len(responses)-1]; !errors.Is(err, want) {
				t.Errorf("attempt %d returned %v, want %v", attempts, err, want)
			}
		})
	}
}
