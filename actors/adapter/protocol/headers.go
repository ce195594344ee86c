package protocol

// Headers that identify a request. HeaderDeliveryID is for protocols that have no other place for the
// delivery ID.
const (
	HeaderDeliveryID = "Wedsync-Delivery-Id"
	HeaderEventID    = "Wedsync-Event-Id"
	HeaderEventType  = "Wedsync-Event-Type"
)
