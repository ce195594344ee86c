package portal

import "reflect"

// Limits on confirmation codes.
const (
	CodeTries    = codeTries
	CodesPerHour = codesPerHour
)

// Endpoints returns the patterns of all routes that need a guest session.
func (p *Portal) Endpoints() []string { return p.endpoints }

// Missing returns the names of texts that a language lacks, by its code.
func Missing() map[string][]string {
	missing := map[string][]string{}
	for _, t := range []*texts{&english, &german} {
		v := reflect.ValueOf(t).Elem()
		for i := range v.NumField() {
			if v.Field(i).IsZero() {
				missing[t.code] = append(missing[t.code], v.Type().Field(i).Name)
			}
		}
		for key := range english.did {
			if t.did[key] == "" {
				missing[t.code] = append(missing[t.code], "did "+key)
			}
		}
		for i, h := range english.topics {
			if i >= len(t.topics) || t.topics[i].kind != h.kind || t.topics[i].name == "" || t.topics[i].example == "" {
				missing[t.code] = append(missing[t.code], h.kind)
			}
		}
	}
	return missing
}

// Readable reports whether the adjusted color has enough contrast in each theme.
func Readable(wanted [3]uint8) (light, dark bool) {
	return color(wanted).on(lightGround, color{}).contrast(lightGround) >= readable,
		color(wanted).on(darkGround, color{255, 255, 255}).contrast(darkGround) >= readable
}
