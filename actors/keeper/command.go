package keeper

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/peers"
)

// Command is a message to a wedding. It does not change once it is sent, and it may be repeated; see repeat.go.
type Command interface {
	// run carries out the command on a loaded wedding. name is Request.Name. A refusal belongs in the result, because an
	// error fails all the commands that share the write.
	run(ctx context.Context, k *Keeper, name event.WeddingName) (Result, error)
}

// commands lists every Command: its JSON field between nodes, its access to the wedding, and the field's value. A type that
// is missing here is refused on its own node too. Nodes of other releases depend on the fields and their values.
var commands = newCatalog(
	// Routing and delivery.
	declare("apply", creates, whole[Apply]),
	declare("report", visits, func(c *Report) any { return &c.Report }),
	declare("report", visits, func(c *Checkpoint) any { return &c.Report }), // with "checkpoint":true
	declare("forget", saves, whole[Forget]),
	declare("loseNotice", saves, whole[LoseNotice]),
	declare("screenWebhook", saves, whole[ScreenWebhook]),
	declare("readRecord", saves, whole[ReadRecord]),
	declare("flush", visits, noArguments[Flush]),

	// The planner's changes.
	declare("patch", creates, whole[Patch]),
	declare("saveDraft", saves, whole[SaveDraft]),
	declare("setParticipant", creates, func(c *SetParticipant) any { return &c.Participant }),
	declare("removeParticipant", saves, func(c *RemoveParticipant) any { return &c.ID }), // with "notify"
	declare("linkRecord", saves, whole[LinkRecord]),
	declare("welcome", saves, whole[Welcome]),
	declare("assign", creates, func(c *Assign) any { return &c.Agency }),
	declare("dismissConflict", saves, func(c *DismissConflict) any { return &c.Fact }),
	declare("imported", saves, func(c *SetImported) any { return &c.Checksums }),
	declare("outboxProblem", saves, whole[SetOutboxProblem]),
	declare("review", saves, noArguments[Review]),
	declare("merge", visits, func(c *Merge) any { return &c.Duplicate }),
	declare("close", saves, noArguments[Close]),
	declare("inherit", saves, whole[Inherit]),
	declare("relinquish", saves, whole[Relinquish]),
	declare("delete", visits, whole[Delete]),

	// Answers and reminders.
	declare("reply", saves, whole[Reply]),
	declare("remark", saves, func(c *AddRemark) any { return &c.Remark }),
	declare("readRemarks", saves, whole[ReadRemarks]),
	declare("withdrawDecline", saves, func(c *WithdrawDecline) any { return &c.Person }),
	declare("told", saves, func(c *NoteTold) any { return &c.Person }),
	declare("askAgain", saves, func(c *AskAgain) any { return &c.Participant }),
	declare("sendAgain", saves, whole[SendAgain]),
	declare("readdress", saves, whole[Readdress]),
	declare("reconsider", saves, noArguments[Reconsider]),
	declare("wake", visits, whole[Wake]),

	// Maintenance.
	declare("import", creates, whole[Import]),
	declare("scrub", saves, whole[Scrub]),
	declare("forgetErased", visits, func(c *ForgetErased) any { return &c.Erased }),
	declare("yield", saves, func(c *Yield) any { return &c.Name }),
	declare("repair", saves, func(c *Repair) any { return &c.Changes }),
	declare("prune", saves, noArguments[Prune]),
)

// access says what the Keeper does with the wedding around a command.
type access int

const (
	creates access = iota // the wedding need not exist; the command decides whether it is stored
	visits                // the wedding must exist; the command decides whether it is stored
	saves                 // the wedding must exist, and is stored before the result is returned
)

// Request is a command with the options that any command can have.
type Request struct {
	Command   Command
	Name      event.WeddingName // for the wedding, if the command creates it
	IfVersion *uint64           // if set, the version that the wedding must have
	Waited    event.Duration    // how long the change was in the outbox
	Bulk      bool              // it is part of bulk work, such as an import
	CommandID string            // the same in every attempt; the Service sets it if the command needs one

	lost *lostAttempt // if set, the request is a repeat, and runs on its sender's node
}

var (
	// ErrUnknownCommand means that a request has no command that this release knows.
	ErrUnknownCommand = fmt.Errorf("%w: unknown wedding command", peers.ErrUnsupported)
	// ErrInvalidCommand means that a request has several commands, or that its command lacks a required argument.
	ErrInvalidCommand = errors.New("invalid wedding command")

	errNoCommand = fmt.Errorf("%w: the request is empty", ErrUnknownCommand)
)

// validator is a Command that has required arguments.
type validator interface {
	validate() error
}

// validate returns an error that wraps ErrUnknownCommand or ErrInvalidCommand if the request must not reach a Keeper.
func (r Request) validate() error {
	declared, err := commands.of(r.Command)
	if err != nil {
		return err
	}
	if v, ok := r.Command.(validator); ok {
		if err := v.validate(); err != nil {
			return fmt.Errorf("%w %q: %w", ErrInvalidCommand, declared.field, err)
		}
	}
	return nil
}

// requireID refuses an empty ID. No such thing exists, so the error wraps facts.ErrNotFound.
func requireID(what, id string) error {
	if id == "" {
		return fmt.Errorf("it names no %s: %w", what, facts.ErrNotFound)
	}
	return nil
}

// declaration describes one type of command.
type declaration struct {
	field  string
	access access
	create func() Command
	value  func(Command) any // returns a pointer to the field's value, for encoding and decoding
}

// pointerTo is satisfied by *T if that is a Command.
type pointerTo[T any] interface {
	*T
	Command
}

func declare[T any, P pointerTo[T]](field string, a access, value func(*T) any) *declaration {
	return &declaration{
		field:  field,
		access: a,
		create: func() Command { return P(new(T)) },
		value:  func(c Command) any { return value(c.(P)) }, //nolint:errcheck // the catalog finds a declaration by its type
	}
}

// whole sends a command as a JSON object.
func whole[T any](c *T) any { return c }

// noArguments sends a command as true.
func noArguments[T ~struct{}](*T) any { return new(true) }

// catalog finds declarations. It does not change after construction.
type catalog struct {
	byType  map[reflect.Type]*declaration
	byField map[string]*declaration // the first declaration with each field
}

func newCatalog(all ...*declaration) catalog {
	c := catalog{byType: map[reflect.Type]*declaration{}, byField: map[string]*declaration{}}
	for _, d := range all {
		c.byType[reflect.TypeOf(d.create())] = d
		if c.byField[d.field] == nil {
			c.byField[d.field] = d
		}
	}
	return c
}

// of returns a command's declaration.
func (c catalog) of(cmd Command) (*declaration, error) {
	if cmd == nil {
		return nil, errNoCommand
	}
	d := c.byType[reflect.TypeOf(cmd)]
	if d == nil {
		return nil, fmt.Errorf("%w: %T is not in the list of commands", ErrUnknownCommand, cmd)
	}
	return d, nil
}
