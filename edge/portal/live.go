package portal

import "github.com/wedsync/wedsync/actors/event"

// LiveTokens creates the credentials with which open call sheets connect to the WebSocket edge.
type LiveTokens interface {
	// LinkToken returns a token that follows a wedding's state channel while a confirmation link is valid.
	LinkToken(channel, link string) (event.Secret, error)
}

// liveChannel is what sheet.js subscribes to. Without a name, the page only reloads its content every minute.
type liveChannel struct{ name, token string }

// liveChannel returns the channel of a link's wedding, unless the wedding is over or its ID cannot be part of a channel's name.
func (p *Portal) liveChannel(l *link, q *question) liveChannel {
	name := event.WeddingChannel + l.wedding.ID
	if p.cfg.Live == nil || q.over || event.CheckChannel(name) != nil {
		return liveChannel{}
	}
	token, err := p.cfg.Live.LinkToken(name, l.token)
	if err != nil {
		p.cfg.Logger.Warn().Err(err).Msg("could not create the token for a live call sheet")
		return liveChannel{}
	}
	return liveChannel{name, token.Reveal()}
}
