package actors

import "github.com/wedsync/wedsync/actors/planning/weddings"

// Weddings returns the weddings that the events have described.
func (s *System) Weddings() *weddings.Client { return weddings.NewClient(s.weddings, s.publishers) }

// SetLinkPrefix replaces Config.LinkPrefix, for a server whose address is known only once it listens.
func (s *System) SetLinkPrefix(prefix string) { s.weddings.URLs().SetLinkPrefix(prefix) }
