package node

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/portal"
)

// openGuests opens the session store, which holds admin sign-ins and portal visits, and the portal's calendars.
func (n *Node) openGuests(ctx context.Context) (err error) {
	n.sessions, err = access.OpenSessions(ctx, access.SessionConfig{
		Bucket: n.buckets.answers, Keys: n.apiKeys, Nodes: n.readers(), Logger: n.part("sessions"), Idle: n.cfg.API.SessionIdle,
		Now: n.cfg.Clock.Now, Jobs: n.jobs,
	})
	if err != nil {
		return err
	}
	n.onClose(func(context.Context) { n.sessions.Close() })
	n.people = &access.People{Sessions: n.sessions, Codes: n.buckets.answers}
	n.calendars = portal.NewCalendars(portal.CalendarConfig{
		Bucket: n.buckets.config, Codes: n.buckets.answers, Weddings: n.System.Weddings(),
		Owners: n.Registry, Logger: n.part("calendars"), Now: n.cfg.Clock.Now,
	})
	return nil
}

// openPortal creates the portal for suppliers and couples. It calls the API and signs WebSocket tokens, so openAPI
// and openClients must run first.
func (n *Node) openPortal(context.Context) error {
	n.portal = portal.New(portal.Config{
		API: n.api, Sessions: n.sessions, Calendars: n.calendars, Codes: n.buckets.answers, Frames: n.cfg.Portal.Frames, Logger: n.part("portal"),
		URL: n.cfg.Portal.URL, Live: n.clients, PlannerPhone: n.cfg.plannerPhone(), Google: n.googleClient(), Now: n.cfg.Clock.Now,
	})
	return nil
}

// googleClient returns the client for Google calendars. It can make requests once openActors has run.
func (n *Node) googleClient() contract.OAuthClient {
	c := n.cfg.Portal.Google
	if c.ClientID == "" {
		return contract.OAuthClient{}
	}
	do := func(ctx context.Context, call *event.Call) *event.Answer { return n.sender.Do(ctx, call) }
	return contract.OAuthClient{ID: c.ClientID, Secret: c.ClientSecret, URL: c.URL, Do: do}
}
