package index

import "github.com/wedsync/wedsync/actors/wedding"

// ChangeEntry applies a stored entry without a log.
var ChangeEntry = (*Index).change

// Candidates returns the number of entries that a query looks at.
func (x *Index) Candidates(q wedding.Query) int { return len(x.candidates(&q)) }

// SharedTexts returns the number of texts that the index keeps for its entries.
func (x *Index) SharedTexts() int { return len(x.texts) }
