package adapter

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// Lookup returns the vendor's adapter, or an *UnknownVendorError.
func Lookup(vendor string) (contract.Adapter, error) { return contract.Lookup(vendor) }

// NewSecret generates a Standard Webhooks secret from 32 random bytes.
func NewSecret() event.Secret { return protocol.NewSecret() }

// SecretFrom returns the Standard Webhooks secret with the given key.
func SecretFrom(key [32]byte) event.Secret { return protocol.SecretFrom(key) }

// ReceiptOf extracts the delivery receipt from a delivery.status event that a vendor's webhook produced. It
// returns false for any other event. The receipt's Vendor is not set. The vendor's message ID and the recipient
// are left out, because both identify a person.
func ReceiptOf(ev *event.Event) (event.Receipt, contract.Reference, bool) {
	return protocol.ReceiptOf(ev)
}

// Unsaid returns what a person's address has had only behind a link once a message has arrived there. body is the result of
// Encode or EncodeDigest, or a Verdict's Instead. wedding is the ID in an [event.WeddingSummary], whose Unsaid the result replaces.
func Unsaid(body []byte, wedding string) []string { return protocol.ReadUnsaid(body)[wedding] }

// HardBounce reports whether a mail server's refusal says that the address does not exist or is closed.
func HardBounce(v contract.Verdict) bool { return protocol.HardBounce(v) }

// InvitedTo returns the ID of the wedding in an invitation's UID, for each way to read the UID.
func InvitedTo(uid string) (weddings []string) { return protocol.InvitedTo(uid) }
