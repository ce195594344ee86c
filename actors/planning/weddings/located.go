package weddings

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Located is a wedding to which one operation sends several commands. Unlike a Client, it does not read the store for each of them.
type Located struct {
	s  *keeper.Service
	id string
	at keeper.Resolution
}

// Locate looks for the wedding that a caller means by an ID. It need not exist.
func Locate(ctx context.Context, c *Client, id string) (Located, error) {
	at, err := c.s.Resolve(ctx, id)
	return Located{s: c.s, id: id, at: at}, err
}

// Wedding returns the wedding that Locate has read, or an empty one.
func (l Located) Wedding() *wedding.Wedding { return cmp.Or(l.at.Found, &wedding.Wedding{}) }

// SetParticipant adds or updates a participant, and creates the wedding if necessary.
func (l Located) SetParticipant(ctx context.Context, p team.Participant) error {
	result, err := l.run(ctx, &keeper.SetParticipant{Participant: p})
	return cmp.Or(err, result.Err())
}

// Reconsider makes the wedding schedule its reminders again.
func (l Located) Reconsider(ctx context.Context) error {
	_, err := l.run(ctx, &keeper.Reconsider{})
	return err
}

func (l Located) run(ctx context.Context, cmd keeper.Command) (keeper.Result, error) {
	if l.at.Found == nil { // it may have been created since
		return l.s.Run(ctx, l.id, cmd)
	}
	return l.s.RunAt(ctx, l.at, keeper.Request{Command: cmd})
}
