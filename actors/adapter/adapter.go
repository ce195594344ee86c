package adapter

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// Lookup returns the vendor's adapter, or an *UnknownVendorError.
func Lookup(vendor string) (Adapter, error) { return contract.Lookup(vendor) }

// Vendors returns the IDs of all vendors, sorted.
func Vendors() []string { return contract.Vendors() }

// ReachOf returns how the integrations of a category reach people, or the zero Reach if they are systems.
func ReachOf(c event.Category) Reach { return contract.ReachOf(c) }

// ReachByKind returns the Reach with the given Kind, or the zero Reach if there is none.
func ReachByKind(kind string) Reach { return contract.ReachByKind(kind) }

// Reaches returns every way to reach a person, in order of preference.
func Reaches() []Reach { return contract.Reaches() }

// Exchange performs a call through do, using the connection's Exchange method if it has one.
func Exchange(ctx context.Context, conn Connection, call *event.Call, now time.Time, do Doer) *event.Answer {
	return contract.Exchange(ctx, conn, call, now, do)
}

// NewSecret generates a Standard Webhooks secret from 32 random bytes.
func NewSecret() event.Secret { return protocol.NewSecret() }

// SecretFrom returns the Standard Webhooks secret with the given key.
func SecretFrom(key [32]byte) event.Secret { return protocol.SecretFrom(key) }

// ReceiptOf extracts the delivery receipt from a delivery.status event that a vendor's webhook produced. It
// returns false for any other event. The receipt's Vendor is not set. The vendor's message ID and the recipient
// are left out, because both identify a person.
func ReceiptOf(ev *event.Event) (event.Receipt, Reference, bool) { return protocol.ReceiptOf(ev) }

// Unsaid returns what a person's address has had only behind a link once a message has arrived there. body is the result of
// Encode or EncodeDigest, or a Verdict's Instead. wedding is the ID in an [event.WeddingSummary], whose Unsaid the result replaces.
func Unsaid(body []byte, wedding string) []string { return protocol.ReadUnsaid(body)[wedding] }

// HardBounce reports whether a mail server's refusal says that the address does not exist or is closed.
func HardBounce(v Verdict) bool { return protocol.HardBounce(v) }

// InvitedTo returns the ID of the wedding in an invitation's UID, for each way to read the UID.
func InvitedTo(uid string) (weddings []string) { return protocol.InvitedTo(uid) }
