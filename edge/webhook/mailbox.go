package webhook

import (
	"context"
	"fmt"
	"net/http"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/problem"
)

// mailboxChannel, followed by an integration's ID, gets the delivery reports from its mailbox if it has no channel of its own.
const mailboxChannel = "mailbox:"

// mailDecoder is a connection that can read a mail which no webhook has brought.
type mailDecoder interface {
	contract.Receiver
	DecodeMail(raw []byte) (contract.Reception, error)
}

// ReceiveMail handles a mail from an integration's mailbox as if a verified webhook had brought it. After an error, the caller must
// pass the mail again. A mail that can never be used is not an error, and is noted in the integration's health.
func (h *Handler) ReceiveMail(ctx context.Context, integration string, raw []byte) error {
	ctx, cancel := context.WithTimeout(ctx, handleTimeout)
	defer cancel()
	c := &call{action: "mailbox.receive", now: h.cfg.Now(), verified: true}
	in, conn, err := h.party(c, integration)
	if err != nil {
		return err
	}
	decoder, ok := conn.(mailDecoder)
	if !ok {
		return fmt.Errorf("webhook: the integration %q has no mailbox", integration)
	}
	if in.Channel == "" {
		in.Channel = mailboxChannel + in.ID
	}
	got, err := decoder.DecodeMail(raw)
	if err != nil {
		err = decodeFailed(err)
	} else {
		_, err = h.accept(ctx, c, in, decoder.ReplayWindow(), decoded{body: raw, Reception: got})
	}
	if err == nil {
		return nil
	}
	p := problem.Of(err)
	if p.Status >= http.StatusInternalServerError || p.Status == http.StatusTooManyRequests {
		return err
	}
	h.recordRejected(c, p)
	return nil
}
