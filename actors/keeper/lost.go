package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Forget makes a recipient forget the values of a message that the vendor accepted, but later reported as failed.
type Forget struct {
	To     tracking.Address `json:"to"`
	Events []uint64         `json:"events"` // the positions of the events that stated the values
}

func (c *Forget) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.w.Recipients.Peek(c.To).Lost(event.Content{Events: c.Events})
	return Result{}, k.verify(ctx)
}

// LoseDigest notes that one of the events in a digest did not arrive. It adds the event to the contents of d.
func (rp Reporter) LoseDigest(ctx context.Context, ev *event.Event, d *event.Delivery) {
	st := rp.s.Statement(ev)
	if st == nil || len(st.Facts) == 0 {
		return
	}
	key := rp.s.likelyKey(st)
	for i, to := range rp.s.Addresses(d) {
		result, err := rp.s.try(ctx, key, &Forget{To: to, Events: []uint64{ev.Seq}})
		if err == nil && !result.NotFound && i == 0 {
			d.Contents = facts.Join(d.Contents, []event.Content{st.Content(result.ID)}, true)
		}
	}
}

// LoseNotice is the command for [messaging.Messenger.NoticeLost].
type LoseNotice struct {
	To     tracking.Address `json:"to"`
	Number uint64           `json:"number"`
	By     uint64           `json:"by"`
}

func (c *LoseNotice) run(ctx context.Context, k *Keeper, _ event.WeddingName) (result Result, _ error) {
	if n, needed := k.w.Messenger().NoticeLost(c.To, c.Number, c.By); needed {
		result.Reopened = &n
	}
	return result, k.verify(ctx)
}

// LoseNotice sends its command to the wedding with a key. It returns the notice that must be sent again, or nil.
func (s *Service) LoseNotice(ctx context.Context, key string, c LoseNotice) (*messaging.Notice, error) {
	result, err := s.Do(ctx, key, &c)
	return result.Reopened, err
}
