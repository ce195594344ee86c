package address

import (
	"fmt"
	"strings"

	"golang.org/x/text/language"
)

// ParseCountry returns a two-letter ISO 3166 code in upper case.
func ParseCountry(text string) (string, error) {
	region, err := language.ParseRegion(text)
	region = region.Canonicalize() // UK becomes GB
	switch {
	case err != nil || !region.IsCountry() || strings.ContainsAny(text, "0123456789"):
		return "", fmt.Errorf("%.40q is not a country code; use two letters from ISO 3166, such as DE, GB or US", text)
	case !strings.EqualFold(region.String(), text):
		return "", fmt.Errorf("%.40q is not a two-letter ISO 3166 code; did you mean %s?", text, region)
	}
	return region.String(), nil
}
