package ws

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
)

// linkTokenAge is the lifetime of a call sheet's token. The page gets a new one whenever it reloads its content.
const linkTokenAge = time.Hour

// LinkToken is like [Server.Token], for the holder of a confirmation link. channel is the wedding's state channel, and link is
// the token in the link. The client can subscribe only in its connect command, and can send no other command. It receives only
// the wedding's version, and only while the wedding accepts the link.
func (s *Server) LinkToken(channel, link string) (event.Secret, error) {
	hash := sha256.Sum256([]byte(link)) // the user appears in logs
	return s.sign(fmt.Sprintf("link:%x", hash[:12]), channel, linkTokenAge, jwt.MapClaims{"weddingViewer": viewer{Link: link}})
}

// link returns the token of the confirmation link that the viewer holds, or "".
func (v *viewer) link() string {
	if v == nil {
		return ""
	}
	return v.Link
}
