package adapter

import (
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// maxTranscript limits the characters of the stored subject, and of the stored text, of a message to a person; if exceeded: the rest is cut.
const maxTranscript = 4000

// transcriber is a connection that sends messages to people.
type transcriber interface {
	// Transcribe returns what a person reads in a stored body. The subject is empty if the vendor has none.
	Transcribe(body []byte) (subject, text string, err error)
}

// Transcribe returns the text of a delivery without its recipient, or nil if the connection is to a system. Links are left out,
// because they let their holder answer for the recipient. Of a notice to the planner it returns only the heading, because
// the rest quotes people's comments and lists other weddings.
func Transcribe(conn contract.Connection, d *event.Delivery) *event.Transcript {
	personal, ok := conn.(transcriber)
	if !ok {
		return nil
	}
	subject, text, err := personal.Transcribe(d.Body)
	if err != nil {
		return nil
	}
	if strings.HasPrefix(d.Channel, event.PlannerChannel) {
		if subject == "" {
			subject, _, _ = strings.Cut(text, "\n")
		}
		text = ""
	}
	clean := func(s string) string { return plain.Shorten(protocol.WithoutLinks(s), maxTranscript) }
	return &event.Transcript{Subject: clean(subject), Text: clean(text)}
}
