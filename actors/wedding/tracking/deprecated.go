package tracking

import "github.com/wedsync/wedsync/actors/wedding/facts"

// Held keeps the released name of the field that a Failure embeds.
type Held = facts.DeliveredValue
