// Package access authenticates callers and decides what they may do. It manages API keys, people, their scopes
// and owners, and sessions.
//
// # Keys
//
// A key has the form wsk_<id>_<secret>. It is shown once, when it is created. The log's "config" bucket
// stores only its SHA-256, under key.<id>. Every node watches these records and caches them in memory, so
// creating or revoking a key takes effect on all nodes almost immediately, and authentication costs one hash
// and one map lookup.
//
// Keys from the configuration, such as the admin key, are not stored and have every scope. While the log is
// unavailable, the cached keys stay valid, and no key can be created or revoked.
//
// The node that serves a request records the key's last use under key.<id>.used. It does so in the
// background, at most once a minute.
//
// # Owners
//
// A key that is bound to owner variables, such as supplierId=42, can access only that owner's resources:
//
//   - integrations that have all of the key's owner variables with the same values, and their deliveries and
//     dead letters;
//   - audit records of actions by the owner's keys, and of any caller's actions on resources that belonged to
//     the owner at the time;
//   - channels that match one of the key's patterns, with {supplierId} replaced by 42 (a bound key without
//     patterns can access no channel);
//   - mappings whose pattern is covered by one of the key's patterns, and whose targets are all integrations
//     of that owner.
//
// A key cannot create or revoke a key that has more access than it has itself.
//
// A key that has channel patterns but no owner can read the events and deliveries of those channels, and
// resources that have no owner. It cannot change integrations, because an integration serves all channels. It
// also cannot read the audit log, or export or erase a couple's data.
//
// # Sessions
//
// Signing in to the admin page with a key starts a session, identified by a random token. The log stores a
// hash of the token and a proof of the key. Every node watches these records too, so a session starts and
// ends on all nodes together. A session lasts twelve hours, or less if it is idle for [SessionConfig.Idle].
// It never outlives its key, which is checked on each request.
//
// # People
//
// A person is a stored key whose secret was discarded, with an address, a name and a role that determines its
// scopes. [People] stores her under the rules for keys, the keyring lists and revokes her like any key, and a
// mailed code, an OpenID provider or a caller with her access yields an [Entrance], which starts one session.
//
// # Guests
//
// An owner without a key gets a link that starts one guest session (see [Sessions.Invite] and
// [Sessions.Accept]). The session can access that owner's resources with the scopes that the portal needs,
// regardless of the scopes of the key that created the link. It ends when that key is revoked or expires.
// [Sessions.Guest] looks up guest sessions, and [Sessions.Find] never returns them.
//
// # Goroutines
//
// A [Keyring], a [Sessions] and a [Revocations] each run two goroutines until Close: one watches the bucket, and
// one writes uses to it.
package access
