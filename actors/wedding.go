package actors

import (
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/actors/planning/weddings"
)

// Weddings reads and changes weddings; see [System.Weddings].
type Weddings = weddings.Client

// PublishedEvent identifies an event that [Weddings.Patch] has published.
type PublishedEvent = keeper.Published

// WeddingEdit is the argument of [Weddings.Draft].
type WeddingEdit = weddings.Edit

// WeddingDraft is the result of [Weddings.Draft].
type WeddingDraft = weddings.PreparedEdit

// Tombstones is the result of [Weddings.Tombstones].
type Tombstones = privacy.Tombstones

// ErrNoChannel means that a wedding has no channel on which a change could be published.
var ErrNoChannel = weddings.ErrNoChannel

// Weddings returns the weddings that the events have described.
func (s *System) Weddings() *Weddings { return weddings.NewClient(s.weddings, s.publishers) }

// SetLinkPrefix replaces Config.LinkPrefix, for a server whose address is known only once it listens.
func (s *System) SetLinkPrefix(prefix string) { s.weddings.SetLinkPrefix(prefix) }
