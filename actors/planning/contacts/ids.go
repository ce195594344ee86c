package contacts

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// The prefixes of generated IDs.
const (
	integrationIDs = "int_"
	mappingIDs     = "map_"
)

// integrationID returns the ID for an owner's nth address at an account, counted from 0.
func integrationID(owner map[string]string, account string, n int) string {
	prefix := integrationIDs
	if run := event.LoadRun(account); run != "" && run == event.LoadRun(owner["supplierId"]) {
		prefix = run + "-"
	}
	return derivedID(prefix, event.TenantOf(owner), account+strings.Repeat("+", n))
}

func mappingID(integration, pattern string) string {
	return derivedID(mappingIDs, integration, pattern)
}

// derivedID returns the same ID for the same parts. Earlier releases derive it in the same way.
func derivedID(prefix string, parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return prefix + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))
}

// integrationIDsAt returns the IDs that the owner's addresses at an account have had, followed by the next one. An ID is
// never used twice, because weddings remember what each integration has received.
func (tx *transaction) integrationIDsAt(account string) (ids []string) {
	for {
		id := integrationID(tx.after.Owner, account, len(ids))
		ids = append(ids, id)
		_, exists := tx.registry.Lookup(id)
		if !exists && !tx.registry.Deleted(id) && tx.integration(id) == nil {
			return ids
		}
	}
}
