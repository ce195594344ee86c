package journal

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// remove deletes one message. A missing message is not an error. It does not use Stream.DeleteMsg of nats.go,
// which drops the error code that identifies a missing message.
func (j *Journal) remove(ctx context.Context, name string, seq uint64) error {
	return j.removeAs(ctx, name, seq, `"no_erase":true,`)
}

const removeAtOnce = 64

// removeWork deletes deliveries, removeAtOnce at a time, and returns those that may not have been deleted.
func (j *Journal) removeWork(ctx context.Context, seqs []uint64) (left []uint64, err error) {
	for len(seqs) > 0 {
		some := seqs[:min(len(seqs), removeAtOnce)]
		errs := make([]error, len(some))
		var asked sync.WaitGroup
		for i, seq := range some {
			asked.Go(func() { errs[i] = j.remove(ctx, streamWork, seq) })
		}
		asked.Wait()
		for i, e := range errs {
			if e != nil {
				left, err = append(left, some[i]), e
			}
		}
		if seqs = seqs[len(some):]; err != nil {
			return append(left, seqs...), err
		}
	}
	return nil, nil
}

// overwrite is the option of removeAs that also overwrites the message's bytes on disk.
const overwrite = ""

func (j *Journal) removeAs(ctx context.Context, name string, seq uint64, how string) error {
	answer, err := j.messageRequest(ctx, "DELETE", name, how, seq)
	if err == nil {
		err = removed(answer)
	}
	if errors.Is(stream.KindOf(err), ErrNotFound) {
		return nil
	}
	return j.fail(fmt.Sprintf("deleting %s %d", name, seq), err)
}

func removed(answer []byte) error {
	var a struct {
		Success bool `json:"success"`
	}
	if err := jsclient.ResponseError(answer); err != nil {
		return err
	}
	if err := json.Unmarshal(answer, &a); err != nil {
		return err
	}
	if !a.Success {
		return errors.New("the log did not delete the message")
	}
	return nil
}

// HasEvent reports whether the log still stores the event with the given sequence. It asks the stream's leader,
// which never lags.
func (j *Journal) HasEvent(ctx context.Context, seq uint64) (bool, error) {
	answer, err := j.messageRequest(ctx, "GET", streamEvents, "", seq)
	if err == nil {
		err = jsclient.ResponseError(answer)
	}
	if errors.Is(stream.KindOf(err), ErrNotFound) {
		return false, nil
	}
	return err == nil, j.fail(fmt.Sprintf("looking for %s %d", streamEvents, seq), err)
}

// messageRequest calls one of JetStream's single-message APIs, such as GET or DELETE, on the stream's leader.
func (j *Journal) messageRequest(ctx context.Context, api, name, how string, seq uint64) (answer []byte, err error) {
	err = j.retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) (err error) {
		answer, err = j.jet.AskLeader(ctx, "MSG."+api+"."+name, how+`"seq":`+strconv.FormatUint(seq, 10))
		return err
	})
	return answer, err
}
