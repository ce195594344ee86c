package custom

import (
	"fmt"
	"net/url"
	"strings"
)

// maxLink limits the size of a declared message's link; if exceeded: it is left out. A WhatsApp template would have no room for the text.
const maxLink = 600

// normalizeLink checks a link, which may be empty. It escapes the characters that would end it, or take effect, in a text.
func normalizeLink(link string) (string, error) {
	if link == "" {
		return "", nil
	}
	var escaped strings.Builder
	for _, b := range []byte(link) {
		if b <= ' ' || b > '~' || strings.IndexByte("\"<>\\^`{|}", b) >= 0 {
			fmt.Fprintf(&escaped, "%%%02X", b)
		} else {
			escaped.WriteByte(b)
		}
	}
	u, err := url.Parse(escaped.String())
	switch {
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Hostname() == "", u.User != nil:
		return "", fmt.Errorf("the result %.80q is not a link; it must be a URL that starts with https:// or http:// and has no user name", link)
	case escaped.Len() > maxLink:
		return "", fmt.Errorf("the link has %d bytes; shorten it to %d", escaped.Len(), maxLink)
	}
	return escaped.String(), nil
}
