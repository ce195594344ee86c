package natsserver

import "github.com/rs/zerolog"

// reviewedVersion is the release of nats-server whose private fields and file formats were last compared with our code.
const reviewedVersion = "2.15.4"

// WarnIfUnreviewed logs a warning unless version is the reviewed release of nats-server. A program that embeds wedsync
// can be built with another release without running our tests.
func WarnIfUnreviewed(log zerolog.Logger, version string) {
	if version == reviewedVersion {
		return
	}
	log.Warn().Str("nats_version", version).Str("reviewed_version", reviewedVersion).
		Msg("this program was built with an unreviewed version of nats-server, so a power cut may lose data and elections may be slow; " +
			"pin the reviewed version in go.mod")
}
