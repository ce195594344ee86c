package guests

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/keys"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Calendars manages owners' calendars and channels. Package portal implements it.
type Calendars interface {
	// End revokes an owner's calendar.
	End(ctx context.Context, owner map[string]string) error
	// Channels returns the channel patterns of an owner's newest link.
	Channels(ctx context.Context, owner map[string]string) ([]string, error)
	// SetChannels replaces these patterns, for the owner's sessions, links and calendar. If chargedTo is not
	// empty, a new owner counts toward that tenant's limit, and SetChannels may return an [*event.OwnerLimitError].
	SetChannels(ctx context.Context, owner map[string]string, patterns []string, chargedTo string) error
}

// DefaultPortalChannels returns the default channel patterns for suppliers and couples. A link uses only the
// patterns that contain one of its owner's variables.
func DefaultPortalChannels() []string {
	return []string{"supplier:dashboard:{supplierId}", "couple:updates:{coupleId}"}
}

// PortalPage customizes the portal for one link.
type PortalPage struct {
	Name     string   `json:"name,omitempty" maxLength:"80" doc:"Your product's name, shown on the page."`
	Logo     string   `json:"logo,omitempty" maxLength:"1000" doc:"The https URL of your logo."`
	Color    string   `json:"color,omitempty" doc:"The color of buttons and links, such as #2858b8. Colors are adjusted if needed to keep text readable."`
	Language string   `json:"language,omitempty" maxLength:"35" doc:"A language tag such as de or de-AT. English and German are supported. Other languages fall back to English."`
	Accounts []string `json:"accounts,omitempty" maxItems:"10" doc:"The ids of your email, WhatsApp and SMS integrations that may be used to notify the owner. Default: portal.accounts."`
}

// linkChannels is the number of patterns that a link can have.
const linkChannels = 32

// PortalLinkInput describes the link to create.
type PortalLinkInput struct {
	Body struct {
		Owner    map[string]string `json:"owner" doc:"The owner to sign in, such as supplierId=42."`
		Channels []string          `json:"channels,omitempty" maxItems:"32" doc:"Patterns of the owner's channels, as for an API key. Default: the patterns in portal.channels that contain one of the owner's variables."`
		PortalPage
	}
	base     string
	viewOnly bool // the link keeps the owner's current channels, and its session cannot answer for the owner
}

// ViewOnlyLink returns the input for an admin's link, which keeps the owner's current channels. Its session cannot answer for the
// owner. base is the node's URL for browsers, and is used if portal.url is not set.
func ViewOnlyLink(owner map[string]string, base string) PortalLinkInput {
	in := PortalLinkInput{base: base, viewOnly: true}
	in.Body.Owner = owner
	return in
}

// Resolve records the request's scheme and host, which are the default base of the link.
func (in *PortalLinkInput) Resolve(ctx huma.Context) []error {
	scheme := "http"
	if ctx.TLS() != nil || ctx.Header("X-Forwarded-Proto") == "https" {
		scheme = "https"
	}
	in.base = scheme + "://" + ctx.Host()
	return nil
}

// PortalLink opens the portal once.
type PortalLink struct {
	URL       string    `json:"url" doc:"A single-use URL that opens the portal in a tab or a frame."`
	ExpiresAt time.Time `json:"expiresAt" doc:"When the link expires. The session that it starts can last longer."`
}

// EndPortalInputBody names the owner whose sessions end.
type EndPortalInputBody struct {
	Owner        map[string]string `json:"owner" doc:"The owner whose sessions to end, such as supplierId=42."`
	KeepCalendar bool              `json:"keepCalendar,omitempty" doc:"Keeps the owner's calendar URL working. By default, it is revoked too."`
}

// EndedPortal is the result of revoking an owner's access to the portal.
type EndedPortal struct {
	Ended int `json:"ended" doc:"The number of sessions and unused links that were revoked."`
}

func (svc *Service) createPortalLink(ctx context.Context, in *PortalLinkInput) (_ *PortalLink, err error) {
	owner := in.Body.Owner
	defer func() { svc.auditPortal(ctx, "portal.link", owner, "", err) }()
	page := in.Body.PortalPage
	if page.Accounts == nil {
		page.Accounts = svc.cfg.Settings.Of(event.AgencyOf(owner)).Accounts
	} else if err := svc.checkAccounts(ctx, page.Accounts); err != nil {
		return nil, err
	}
	page = svc.agencyPage(event.AgencyOf(owner), page)
	if err := page.check(); err != nil {
		return nil, err
	}
	i := access.Invitation{Owner: owner, Channels: in.Body.Channels, Preview: in.viewOnly}
	if in.viewOnly {
		if i.Channels, err = svc.cfg.Calendars.Channels(ctx, owner); err != nil {
			return nil, err
		}
		i.Channels = i.Channels[:min(len(i.Channels), linkChannels)]
	}
	replaces := !in.viewOnly || len(i.Channels) == 0
	if len(i.Channels) == 0 {
		i.Channels = channelsNaming(owner, svc.cfg.OwnerChannels)
	}
	if i.Page, err = json.Marshal(page); err != nil {
		return nil, err
	}
	token, until, err := svc.cfg.Sessions.Invite(ctx, op.CallerOf(ctx).Caller, i)
	if err != nil {
		return nil, keys.SessionProblem(err)
	}
	if replaces {
		if err := svc.replaceChannels(ctx, &i); err != nil {
			return nil, err
		}
	}
	base := cmp.Or(svc.cfg.Settings.Installation().URL, in.base)
	return &PortalLink{base + "/portal/enter?link=" + token.Reveal(), until}, nil
}

// channelsNaming returns the patterns that contain one of the owner's variables.
func channelsNaming(owner map[string]string, patterns []string) []string {
	return slices.DeleteFunc(slices.Clone(patterns), func(pattern string) bool {
		return !slices.ContainsFunc(slices.Collect(maps.Keys(owner)), func(name string) bool {
			return slices.Contains(strings.Split(pattern, ":"), "{"+name+"}")
		})
	})
}

// checkAccounts rejects integrations that the caller cannot access or that cannot be used as accounts.
func (svc *Service) checkAccounts(ctx context.Context, ids []string) error {
	for i, id := range ids {
		e, err := visible.Integration(ctx, svc.cfg.Registry, id)
		if err != nil {
			return problem.New(problem.FieldInvalid, "accounts[%d]: there is no integration %.80q", i, id)
		}
		if !svc.cfg.Contacts.Shareable(&e.Integration) {
			return problem.New(problem.FieldInvalid, "accounts[%d]: %s uses the vendor %s; choose an email, WhatsApp or SMS integration", i, id, e.Integration.Vendor)
		}
	}
	return nil
}

func (p *PortalPage) check() error {
	if p.Color != "" && !isColor(p.Color) {
		return problem.New(problem.FieldInvalid, "color %.20q must be a hex color such as #2858b8", p.Color)
	}
	if p.Logo == "" {
		return nil
	}
	u, err := url.Parse(p.Logo)
	local := err == nil && u.Scheme == "http" && access.Loopback(u.Host)
	safe := local || err == nil && u.Scheme == "https"
	if !safe || u.Host == "" || u.User != nil {
		return problem.New(problem.FieldInvalid, "logo %.200q must be a URL that begins with https://", p.Logo)
	}
	return nil
}

func isColor(text string) bool {
	return len(text) == 7 && text[0] == '#' && strings.Trim(text[1:], "0123456789abcdefABCDEF") == ""
}

func (svc *Service) endPortalVisits(ctx context.Context, in *op.Body[EndPortalInputBody]) (_ *EndedPortal, err error) {
	out, owner := EndedPortal{}, in.Body.Owner
	defer func() { svc.auditPortal(ctx, "portal.end", owner, fmt.Sprint(out.Ended, " visits"), err) }()
	if len(owner) == 0 {
		return nil, problem.New(problem.FieldInvalid, "owner: required; for example, supplierId=42")
	}
	if out.Ended, err = svc.cfg.Sessions.Dismiss(ctx, op.CallerOf(ctx).Caller, owner); err != nil {
		return nil, keys.SessionProblem(err)
	}
	if !in.Body.KeepCalendar {
		err = svc.cfg.Calendars.End(ctx, owner)
	}
	return &out, err
}

// auditPortal records a request about an owner's portal. If the caller has no access to that owner, the record is the caller's.
func (svc *Service) auditPortal(ctx context.Context, action string, owner map[string]string, detail string, err error) {
	var audited map[string]string
	if c := op.CallerOf(ctx); c.Owns(owner) {
		audited = op.AuditedOwner(owner, c.Tenant())
	}
	svc.cfg.Audit.Record(ctx, audited, action, ownerText(owner), detail, err)
}

// ownerText formats an owner for audit records.
func ownerText(owner map[string]string) string {
	all := lists.Map(slices.Sorted(maps.Keys(owner)), func(name string) string { return name + "=" + owner[name] })
	return op.Truncate(strings.Join(all, " "), 200)
}

// replaceChannels makes a new link's channels the owner's only channels. It records them after it has changed
// the mappings, so that a retry after a failure still knows the old channels.
func (svc *Service) replaceChannels(ctx context.Context, link *access.Invitation) error {
	patterns, err := svc.cfg.Calendars.Channels(ctx, link.Owner)
	if err != nil {
		return err
	}
	old := &access.Invitation{Owner: link.Owner, Channels: patterns}
	if len(patterns) == 0 || slices.Equal(patterns, link.Patterns()) {
		chargedTo := ""
		if tenant := op.CallerOf(ctx).Tenant(); len(patterns) == 0 && tenant != event.TenantOf(link.Owner) {
			chargedTo = tenant
		}
		// There is nothing to replace, so the link must work even if the log is full.
		if err := svc.cfg.Calendars.SetChannels(ctx, link.Owner, link.Patterns(), chargedTo); !errors.Is(err, stream.ErrFull) {
			return err
		}
		return nil
	}
	by := svc.cfg.Directory.Editor(ctx, "the newest portal link has other channels")
	by.Rights = old.Caller()
	if err := svc.cfg.Contacts.Extend(ctx, by, link.Owner, patterns, link.Patterns()); err != nil { // it must not prevent a withdrawal
		svc.cfg.Logger.Warn().Err(err).Msg("could not map a channel of a new portal link to the owner's integration")
	}
	if err := svc.cfg.Contacts.Withdraw(ctx, by, link.Caller()); err != nil {
		return err
	}
	if err := svc.cfg.Calendars.SetChannels(ctx, link.Owner, link.Patterns(), ""); err != nil {
		return err
	}
	return svc.cfg.Contacts.Withdraw(ctx, by, link.Caller()) // an open session may have added a mapping in the meantime
}

// linksMailed limits the weddings in a mail with links.
const linksMailed = 12

// WeddingsOf returns the next weddings at which one of w's participants works for the same agency. It checks no permissions.
func (svc *Service) WeddingsOf(ctx context.Context, w *wedding.Wedding, p *team.Participant) ([]*wedding.Entry, error) {
	yesterday := svc.cfg.Now().AddDate(0, 0, -1).Format(time.DateOnly)
	return svc.cfg.Weddings.Find(ctx, wedding.Query{Owner: p.Owner, Limit: linksMailed, Match: func(e *wedding.Entry) bool {
		return e.Private == "" && e.Agency == w.Agency && cmp.Or(e.Day(), yesterday) >= yesterday
	}})
}

// MailLinks sends a participant the links to her weddings, as a text in the given language. It checks no permissions.
func (svc *Service) MailLinks(ctx context.Context, to tracking.Method, language, text string) error {
	e, ok := svc.cfg.Registry.Lookup(to.Integration)
	if !ok {
		return errors.New("the contact method no longer exists")
	}
	own := &e.Integration
	in := event.Integration{ID: "links", Account: cmp.Or(own.Account, own.ID), Owner: own.Owner, ChargedTo: own.ChargedTo}
	return svc.cfg.Integrations.Mail(ctx, in, map[string]string{"to": to.Contact, "language": language}, event.TypeWeddingLinks, map[string]string{"notes": text})
}
