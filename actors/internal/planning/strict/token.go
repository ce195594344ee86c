package strict

import (
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/rules/facts"
)

// Token has the claims of a WebSocket client that decide for whom it speaks.
type Token interface {
	// NamedOwner returns the owner in the weddingViewer claim, or nil.
	NamedOwner() map[string]string
	// MayPublish reports whether the publish claim covers a channel.
	MayPublish(channel string) bool
}

// coupleOf returns the couple on whose update channel a token may publish, or nil if that is none of the IDs.
func coupleOf(token Token, ids ...string) facts.Owner {
	for _, id := range ids {
		onWedding := token.MayPublish("wedding:updates:" + id)
		switch {
		case token.MayPublish("couple:updates:" + id), onWedding && !facts.WeddingName(id).IsNumber():
			return facts.Owner{"coupleId": id}
		case onWedding:
			return facts.Owner{"weddingId": id}
		}
	}
	return nil
}

// isGuessed reports whether an event's author may rest on other channel names than the couple's update channel.
func isGuessed(ev *event.Event, token Token) bool {
	if len(token.NamedOwner()) > 0 {
		return false
	}
	name := facts.Owner(ev.Author).Name()
	return name.ID == "" || !token.MayPublish(string(name.Kind)+":updates:"+name.ID)
}

// restrict lets an event speak for the couple only if its token may publish on their update channel.
func (m *Mode) restrict(ev *event.Event, token Token) {
	if !isGuessed(ev, token) {
		return
	}
	st := m.weddings.Statement(ev)
	if st == nil {
		return
	}
	_, vars := m.weddings.Registry.OwnerOf(ev.Channel)
	ids := append(ev.WeddingIDs(vars), st.IDs...)
	if own := st.Author.Couple(); own != "" { // the channel may have another ID of the same wedding
		ids = append(ids, own)
	}
	if ev.Author = coupleOf(token, ids...); ev.Author == nil {
		ev.Author = map[string]string{event.AuthorChannel: ev.Channel}
		editIntent(ev).Guest = true
	}
}

// losesAuthority reports whether an event does something as the couple that it could not do once it is restricted. st is its
// statement.
func (m *Mode) losesAuthority(ev event.Event, token Token, st *facts.Statement, statesFacts bool) bool {
	mayAddSupplier := st.ChannelOwner != nil
	if st.Author.Couple() == "" || !statesFacts && !mayAddSupplier {
		return false
	}
	m.restrict(&ev, token)
	restricted := m.weddings.Statement(&ev)
	if restricted == nil || restricted.Author.Name() == st.Author.Name() {
		return false
	}
	entry := m.weddings.Index.Lookup(st.Named()[0].String())
	return entry == nil || !entry.Admits(restricted.Author)
}
