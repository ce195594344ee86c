package journal

import "fmt"

// The oldest supported NATS version, which is the first with atomic batch publishing.
const (
	oldestMajor = 2
	oldestMinor = 12
)

// checkExternal checks that an external NATS server meets the log's requirements.
func (j *Journal) checkExternal() error {
	version := j.pub.ConnectedServerVersion()
	var major, minor int
	if n, _ := fmt.Sscanf(version, "%d.%d", &major, &minor); n == 2 && (major < oldestMajor || major == oldestMajor && minor < oldestMinor) {
		return &StoreError{
			j.path, fmt.Errorf("%w: the NATS server has version %s", ErrForeign, version),
			fmt.Sprintf("use %d.%d or newer", oldestMajor, oldestMinor),
		}
	}
	if largest := j.pub.MaxPayload(); largest < maxMessage {
		j.log.Warn().Int64("max_payload", largest).
			Msgf("the NATS server's max_payload is smaller than the largest message that wedsync may send; set max_payload to %d", maxMessage)
	}
	return nil
}
