package load

import (
	"fmt"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Moment is a time in the simulated week, written like "Sat 10:30". Its value is the time since Monday 00:00.
type Moment time.Duration

// days returns the names of the simulated week's days.
func days() []string { return []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"} }

// ParseMoment parses a moment such as "Sat 10:30".
func ParseMoment(text string) (Moment, error) {
	day, clock, _ := strings.Cut(text, " ")
	for i, name := range days() {
		at, err := time.Parse("15:04", clock)
		if day == name && err == nil {
			return Moment(time.Duration(i)*24*time.Hour + time.Duration(at.Hour())*time.Hour + time.Duration(at.Minute())*time.Minute), nil
		}
	}
	return 0, fmt.Errorf("invalid time %.40q; use a weekday and a time, such as Sat 10:30", text)
}

// String formats the moment as ParseMoment expects it.
func (m Moment) String() string {
	d := time.Duration(m)
	return fmt.Sprintf("%s %02d:%02d", days()[int(d/(24*time.Hour))%7], int(d.Hours())%24, int(d.Minutes())%60)
}

// UnmarshalText reads a moment.
func (m *Moment) UnmarshalText(text []byte) (err error) {
	*m, err = ParseMoment(string(text))
	return err
}

// UnmarshalYAML reads a moment, for programs that decode YAML themselves.
func (m *Moment) UnmarshalYAML(node *yaml.Node) error { return m.UnmarshalText([]byte(node.Value)) }
