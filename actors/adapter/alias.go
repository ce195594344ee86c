package adapter

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// The types of package [contract], which documents them.
type (
	Adapter            = contract.Adapter
	Addresser          = contract.Addresser
	Connection         = contract.Connection
	DecodeError        = contract.DecodeError
	Description        = contract.Description
	Digester           = contract.Digester
	Doer               = contract.Doer
	EncodeError        = contract.EncodeError
	Exchanger          = contract.Exchanger
	Field              = contract.Field
	Handshaker         = contract.Handshaker
	Icon               = contract.Icon
	Inbound            = contract.Inbound
	Keyholder          = contract.Keyholder
	Kind               = contract.Kind
	ListReceiver       = contract.ListReceiver
	Multicaster        = contract.Multicaster
	Prober             = contract.Prober
	Problem            = contract.Problem
	ProfileKeeper      = contract.ProfileKeeper
	RawReceiver        = contract.RawReceiver
	Reach              = contract.Reach
	Receiver           = contract.Receiver
	Reception          = contract.Reception
	Reference          = contract.Reference
	Renewer            = contract.Renewer
	Reporter           = contract.Reporter
	SettingsError      = contract.SettingsError
	Signal             = contract.Signal
	SignalKind         = contract.SignalKind
	UnknownVendorError = contract.UnknownVendorError
	Verdict            = contract.Verdict
	VerifyError        = contract.VerifyError
	Warner             = contract.Warner
)

// The constants of package [contract], which documents them.
const (
	KindRetry            = contract.KindRetry
	KindDelivered        = contract.KindDelivered
	KindPause            = contract.KindPause
	KindDead             = contract.KindDead
	KindInstead          = contract.KindInstead
	CodeSignatureMissing = contract.CodeSignatureMissing
	CodeSignatureInvalid = contract.CodeSignatureInvalid
	CodeTimestampInvalid = contract.CodeTimestampInvalid
	CodeTimestampOld     = contract.CodeTimestampOld
	SignalButton         = contract.SignalButton
	SignalCalendar       = contract.SignalCalendar
	SignalOptOut         = contract.SignalOptOut
	SignalOptIn          = contract.SignalOptIn
	SignalComplaint      = contract.SignalComplaint
	SignalCall           = contract.SignalCall
	SignalReply          = contract.SignalReply
	SignalIgnored        = contract.SignalIgnored
	SignalBounce         = contract.SignalBounce
	TypeTimelineUpdated  = event.TypeTimelineUpdated
	AnyType              = contract.AnyType
)

// ErrUnsupported is returned by Encode for event types that the vendor does not accept.
var ErrUnsupported = contract.ErrUnsupported
