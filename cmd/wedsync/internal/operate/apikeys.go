package operate

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/access"
	api "github.com/wedsync/wedsync/edge/client"
)

// KeysCmd is "wedsync keys".
type KeysCmd struct {
	List   keysListCmd   `cmd:"" default:"withargs" help:"List API keys. Their secret values are not shown."`
	Create keysCreateCmd `cmd:"" help:"Create an API key. Its secret value is shown only once."`
	Revoke keysRevokeCmd `cmd:"" help:"Revoke API keys immediately on every node."`
	Scopes keysScopesCmd `cmd:"" help:"List the scopes that a key can have."`
}

type keysListCmd struct{ cli.NodeFlags }

func (keysListCmd) Help() string {
	return `Examples:

    wedsync keys

    wedsync keys --json`
}

func (keysListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	items, err := cli.FetchAll[access.Key](node, func(after string) (any, error) {
		return node.Raw.ListKeys(ctx, &api.ListKeysParams{After: after})
	})
	if err != nil {
		return err
	}
	if len(items) == 0 {
		return p.Result(items, "no API keys except the admin key")
	}
	return cli.List(p, items, []string{"id", "name", "scopes", "owner", "channels", "expires", "last used", "created by", "created"}, func(k access.Key) []string {
		scopes := strings.Join(cli.Convert(k.Scopes, func(s access.Scope) string { return string(s) }), " ")
		return []string{
			k.ID, strings.TrimSpace(k.Name + " " + k.Email), scopes, cli.Variables(k.Owner), strings.Join(k.Channels, " "), cmp.Or(cli.Timestamp(k.ExpiresAt), "never"), cmp.Or(cli.Timestamp(k.LastUsedAt), "never"), k.CreatedBy, cli.Timestamp(k.CreatedAt),
		}
	})
}

type keysCreateCmd struct {
	cli.NodeFlags
	Name    string            `arg:"" help:"Name of the key's user, such as billing-service."`
	Scope   []access.Scope    `required:"" help:"Scopes that the key grants; see \"wedsync keys scopes\"." placeholder:"SCOPE"`
	Owner   map[string]string `help:"Restrict the key to the resources of this owner." placeholder:"NAME=VALUE"`
	Channel []string          `help:"Channel patterns that the key can access; {supplierId} is replaced by the owner's value. Default: all channels, or none if the key has an owner. A key with channels but no owner cannot change integrations or see integrations that have an owner." placeholder:"PATTERN"`
	Expires string            `help:"Expiry: an RFC 3339 time, or a lifetime such as 90d. Default: never." placeholder:"TIME"`
}

func (keysCreateCmd) Help() string {
	return `A new key cannot have more permissions than the key that creates it. The node stores only a hash of the key,
so it cannot show the key again.

Examples:

    wedsync keys create website --scope channels:publish,channels:read --expires 2160h

    wedsync keys create alice --owner supplierId=42 --channel 'supplier:dashboard:{supplierId}' --scope integrations:read,integrations:write,secrets:write,dead-letters:read,dead-letters:replay`
}

func (c keysCreateCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	scopes := cli.Convert(c.Scope, func(s access.Scope) string { return string(s) })
	k := api.Key{Name: c.Name, Scopes: scopes, Owner: c.Owner, Channels: c.Channel}
	if c.Expires != "" {
		var err error
		if k.ExpiresAt, err = parseExpiry(c.Expires); err != nil {
			return cli.Usagef("--expires %q must be an RFC 3339 time or a duration such as 90d", c.Expires)
		}
	}
	made, text, err := cli.Decode[api.NewKey](node.Response(node.Raw.CreateKey(ctx, k, nil)))
	if err != nil {
		return err
	}
	return p.Result(text, "created key %s for %s; copy it now, because it is shown only once:\n%s", made.ID, cli.Plain(made.Name), cli.Plain(made.Key))
}

// parseExpiry parses an RFC 3339 time, or a duration that is added to now.
func parseExpiry(text string) (time.Time, error) {
	if d, err := event.ParseSpan(text); err == nil {
		return time.Now().Add(d).UTC().Truncate(time.Second), nil
	}
	return time.Parse(time.RFC3339, text)
}

type keysRevokeCmd struct {
	cli.NodeFlags
	ID []string `arg:"" help:"Key IDs, as shown by \"wedsync keys\"."`
}

func (keysRevokeCmd) Help() string {
	return `Example:

    wedsync keys revoke 7hq2mzk4ab`
}

func (c keysRevokeCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	for _, id := range c.ID {
		if err := node.Done(node.Raw.RevokeKey(ctx, id, nil)).Report(p, "key "+id+" revoked", "id", id); err != nil {
			return err
		}
	}
	return nil
}

type keysScopesCmd struct{}

func (keysScopesCmd) Run(p cli.Printer) error {
	type scope struct {
		Scope   access.Scope `json:"scope"`
		Allows  string       `json:"allows"`
		Unbound bool         `json:"unbound,omitempty"`
	}
	items := cli.Convert(access.Scopes(), func(k access.ScopeKind) scope { return scope(k) })
	return cli.List(p, items, []string{"scope", "for owner keys", "permission"}, func(k scope) []string {
		bound := "yes"
		if k.Unbound {
			bound = "no"
		}
		return []string{string(k.Scope), bound, k.Allows}
	})
}
