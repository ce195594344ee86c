package manual

import (
	"context"
	"os"

	"github.com/wedsync/wedsync/edge/client"
)

// The code blocks of docs/build/libraries.md and docs/build/api.md.

func publish(ctx context.Context) (any, error) {
	c, err := client.New(client.Config{URL: "http://127.0.0.1:8080", Key: os.Getenv("WEDSYNC_KEY")})
	done, err := c.Publish(ctx, client.Event{
		Channels: []string{"couple:updates:c1", "supplier:dashboard:42"},
		Type:     "timeline.updated",
		Payload:  map[string]any{"coupleId": "c1", "ceremonyTime": "2030-06-15T16:00:00+02:00"},
	})
	return done, err
}

func patchAgency(ctx context.Context, c *client.Client) (any, error) {
	agency, err := c.Operations().PatchAgency(ctx, "linden", client.SettingsPatch{Name: new("Linden"), Reminders: client.Null[bool]()}, nil)
	return agency, err
}

// The names in those pages' tables and text.
var _ = []any{client.Claims.Token, client.Set("Linden"), client.Config{HTTP: nil, RetryFor: 0}}
