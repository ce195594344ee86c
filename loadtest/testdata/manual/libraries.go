package manual

import (
	"context"

	"github.com/wedsync/wedsync/edge/client"
)

// The code block of docs/build/api.md.

func publish(ctx context.Context, url, key string) error {
	c, err := client.New(client.Config{URL: url, Key: key})
	if err != nil {
		return err
	}
	_, err = c.Publish(ctx, client.Event{
		Channels: []string{"couple:updates:c1", "supplier:dashboard:42"},
		Type:     "timeline.updated",
		Payload:  map[string]any{"coupleId": "c1", "ceremonyTime": "2030-06-15T16:00:00+02:00"},
	})
	return err
}

// That page promises the whole package.

func patchAgency(ctx context.Context, c *client.Client) (any, error) {
	agency, err := c.Operations().PatchAgency(ctx, "linden", client.SettingsPatch{Name: new("Linden"), Reminders: client.Null[bool]()}, nil)
	return agency, err
}

var _ = []any{client.Claims.Token, client.Set("Linden"), client.Config{HTTP: nil, RetryFor: 0}}
