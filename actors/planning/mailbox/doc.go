// Package mailbox reads the replies, calendar answers and bounces in a mail account's own mailbox, by IMAP (RFC 3501).
//
// One node runs [Service.Run], which starts a supervised job for each account that has a mailbox:
//
//	sign in ──> read the folders ──> wait for mail, at most a minute
//	   ^             ^                          │
//	   │             └──────────────────────────┤
//	   └─────── back off <── any error ─────────┘
//
// Folders are opened read-only, and only headers are fetched unless a mail may concern wedsync or is from a participant.
//
// No mail is missed, because a folder's position is stored only after its mails have taken effect, and a mail that moves gets a
// new UID. No mail counts twice, because the receiver remembers mails for eight days, and older ones are not read again.
// A mail that cannot be fetched is listed in the position, tried again with each read, and reported by [Service.Unheard].
package mailbox
