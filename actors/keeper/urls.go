package keeper

import (
	"cmp"
	"net/url"
	"strings"
)

// URLs builds the links in messages.
type URLs struct{ s *Service }

// URLs returns the addresses of the installation's pages.
func (s *Service) URLs() URLs { return URLs{s} }

// LinkPrefix returns the URL of the page for confirming without its token, or "" if it is unknown.
func (u URLs) LinkPrefix() string {
	if url := u.s.Registry.Settings.Installation().URL; url != "" {
		return url + "/c/"
	}
	return *cmp.Or(u.s.linkPrefix.Load(), new(""))
}

// Link returns the URL of the page for a token, or "" if there is none.
func (u URLs) Link(token string) string {
	if prefix := u.LinkPrefix(); token != "" && prefix != "" {
		return prefix + token
	}
	return ""
}

// Page returns the URL of a wedding's admin page, which is served beside the page for confirming, or "" if it is unknown.
func (u URLs) Page(id string) string {
	if base, ok := strings.CutSuffix(u.LinkPrefix(), "/c/"); ok {
		return base + "/admin/wedding/" + url.PathEscape(id)
	}
	return ""
}

// SetLinkPrefix sets the URL of the page for confirming, without its token. If it is empty, messages have no link.
func (u URLs) SetLinkPrefix(prefix string) { u.s.linkPrefix.Store(&prefix) }
