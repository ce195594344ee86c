package registry

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// recordOverhead is roughly what the log stores with each record or delete marker, including its key.
const recordOverhead = 128

// tenantID is a hash of a tenant's name, or 0 for no tenant. Delete markers store it, because they outlive an
// erasure and so must not name a couple.
type tenantID uint64

func idOfTenant(tenant string) tenantID {
	if tenant == "" {
		return 0
	}
	sum := sha256.Sum256([]byte(tenant))
	return tenantID(binary.BigEndian.Uint64(sum[:]))
}

// usage is an amount of configuration. config and secrets are bytes in the buckets of those names.
type usage struct{ integrations, mappings, config, secrets int }

// charge is the usage that one record adds to its tenant.
type charge struct {
	tenant tenantID
	usage
}

// book adds a charge to its tenant's usage if sign is 1, and subtracts it if sign is -1.
func (x *index) book(c charge, sign int) {
	if c.tenant == 0 {
		return
	}
	u := x.usage[c.tenant]
	u.integrations += sign * c.integrations
	u.mappings += sign * c.mappings
	u.config += sign * c.config
	u.secrets += sign * c.secrets
	if x.usage[c.tenant] = u; u == (usage{}) {
		delete(x.usage, c.tenant)
	}
}

// charge returns the charge for an integration and its secrets. A nil slot has none.
func (s *slot) charge() charge {
	if s == nil || s.data == nil {
		return charge{}
	}
	return charge{s.tenant, usage{integrations: 1, config: storedSize(s.data), secrets: storedSize(s.sealed)}}
}

func storedSize(data []byte) int {
	if data == nil {
		return 0
	}
	return len(data) + recordOverhead
}

// chargeOf returns the charge for a record other than an integration or its secrets: a delete marker that names a
// tenant, or a configuration record with the field chargedTo, such as a mapping or an API key.
func chargeOf(bucket string, c stream.Change) charge {
	if c.Deleted {
		if len(c.Data) != binary.Size(tenantID(0)) {
			return charge{}
		}
		marker := charge{tenant: tenantID(binary.BigEndian.Uint64(c.Data))}
		if bucket == secretsBucket {
			marker.secrets = recordOverhead
		} else {
			marker.config = recordOverhead
		}
		return marker
	}
	var record struct {
		ChargedTo string `json:"chargedTo"`
	}
	if bucket != configBucket || strings.HasPrefix(c.Key, integrationPrefix) || event.Decode(c.Data, &record) != nil {
		return charge{}
	}
	out := charge{idOfTenant(record.ChargedTo), usage{config: storedSize(c.Data)}}
	if strings.HasPrefix(c.Key, mappingPrefix) {
		out.mappings = 1
	}
	return out
}

// setCharge replaces the charge that chargeOf returned for the key's previous record.
func (x *index) setCharge(key recordKey, c charge) {
	x.book(x.charges[key], -1)
	x.book(c, 1)
	if c.tenant == 0 {
		delete(x.charges, key)
	} else {
		x.charges[key] = c
	}
}

// tenantOf returns the tenant that a stored record is charged to.
func (x *index) tenantOf(key recordKey) tenantID {
	if id, ok := strings.CutPrefix(key.key, integrationPrefix); ok {
		return x.integrations[id].charge().tenant
	}
	return x.charges[key].tenant
}
