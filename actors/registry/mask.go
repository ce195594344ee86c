package registry

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
)

// secretPlaceholder is the placeholder for a secret.
const secretPlaceholder = "[secret]"

// Mask replaces the integration's current and previous secrets in text with "[secret]". It recognizes them in
// plain, URL-encoded, JSON-escaped and base64 form. If they cannot be decrypted, the error wraps ErrSeal.
func (e *Entry) Mask(text string) (string, error) {
	secrets, err := e.secrets()
	if err != nil {
		return "", err
	}
	var forms []string
	for _, values := range secrets {
		for _, s := range values {
			forms = append(forms, formsOf(strings.TrimSpace(s.Reveal()))...)
		}
	}
	// Replace the longest first, because one secret may contain another.
	slices.SortFunc(forms, func(a, b string) int { return len(b) - len(a) })
	for _, form := range forms {
		if form != "" {
			text = strings.ReplaceAll(text, form, secretPlaceholder)
		}
	}
	return text, nil
}

func formsOf(secret string) []string {
	if secret == "" {
		return nil
	}
	quoted, _ := json.Marshal(secret) // encoding a string cannot fail
	forms := []string{
		secret, url.QueryEscape(secret), url.PathEscape(secret), string(quoted[1 : len(quoted)-1]),
		base64.StdEncoding.EncodeToString([]byte(secret)),
	}
	if u, err := url.Parse(secret); err == nil && u.Host != "" && len(u.Path) > 1 {
		forms = append(forms, u.Path) // in a secret URL, the path is the confidential part
	}
	return forms
}
