package registry

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
)

// The settings that limit an owner's configuration.
const (
	settingIntegrations = "owners.maxIntegrations"
	settingMappings     = "owners.maxMappings"
	settingBytes        = "owners.configPercent"
)

// minOwnerBytes is the least that an owner may store in each bucket, unless that exceeds an eighth of the bucket.
// On a small log, a percentage alone would leave too little.
const minOwnerBytes = 128 << 10

// agencyFactor is the factor by which an agency may have more integrations and mappings, because its contacts count too; if exceeded: owner_limited.
const agencyFactor = 20

// OfTenant returns the agency that a tenant is, or "" if it is not an existing one.
func (as *Agencies) OfTenant(tenant string) string {
	if id, ok := strings.CutPrefix(tenant, event.AgencyVar+"="); ok && as.r.Settings.Stored(id) != nil {
		return id
	}
	return ""
}

// Quota holds the limits per owner. It serializes each tenant's writes on this node, so concurrent writes can
// exceed a limit only by one record for each other node, and by writes that were abandoned before they took effect.
type Quota struct {
	r       *Registry
	limit   usage // a byte limit of 0 means none
	refused *prometheus.CounterVec

	writing sync.Map // by tenant, a channel that is closed when the write ends
}

func newQuota(ctx context.Context, r *Registry, c Config) (*Quota, error) {
	q := &Quota{
		r:     r,
		limit: usage{integrations: c.Owners.MaxIntegrations, mappings: c.Owners.MaxMappings},
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "wedsync_owner_writes_refused_total", Help: "Configuration writes that were refused because their owner had reached a limit.",
		}, []string{"setting"}),
	}
	var err error
	if q.limit.config, err = shareOf(ctx, c.Store.Config, c.Owners.ConfigPercent); err != nil {
		return nil, err
	}
	if q.limit.secrets, err = shareOf(ctx, c.Store.Secrets, c.Owners.ConfigPercent); err != nil {
		return nil, err
	}
	for _, setting := range []string{settingIntegrations, settingMappings, settingBytes} {
		q.refused.WithLabelValues(setting)
	}
	if c.Metrics != nil {
		if err := c.Metrics.Register(q.refused); err != nil {
			return nil, fmt.Errorf("registry: metrics: %w", err)
		}
	}
	return q, nil
}

// shareOf returns the number of bytes that one owner may store in a bucket.
func shareOf(ctx context.Context, b Bucket, percent int) (int, error) {
	size, err := b.Size(ctx)
	return int(max(size*int64(percent)/100, min(size/8, minOwnerBytes), 0)), err
}

// lock waits until the tenant has no other write in progress on this node.
func (q *Quota) lock(ctx context.Context, tenant string) (unlock func(), err error) {
	own := make(chan struct{})
	for {
		other, busy := q.writing.LoadOrStore(tenant, own)
		if !busy {
			return func() {
				q.writing.Delete(tenant)
				close(own)
			}, nil
		}
		ended, _ := other.(chan struct{})
		select {
		case <-ended:
		case <-ctx.Done():
			return nil, fmt.Errorf("waiting for another write of %s: %w", tenant, context.Cause(ctx))
		}
	}
}

// within calls write, unless the result of growth would take the tenant over a limit. write must return only
// when its change is visible in the index.
func (q *Quota) within(ctx context.Context, tenant string, growth func() usage, write func() error) error {
	if tenant == "" {
		return write()
	}
	unlock, err := q.lock(ctx, tenant)
	if err != nil {
		return err
	}
	defer unlock()
	if limit := q.exceeded(tenant, growth()); limit != nil {
		q.refused.WithLabelValues(limit.Setting).Inc()
		return limit
	}
	return write()
}

// check returns the error that within would return for the growth.
func (q *Quota) check(tenant string, growth usage) error {
	if limit := q.exceeded(tenant, growth); limit != nil {
		return limit
	}
	return nil
}

// exceeded returns the limit that the growth would exceed, or nil. An amount that does not grow exceeds no limit.
func (q *Quota) exceeded(tenant string, growth usage) *event.OwnerLimitError {
	q.r.mu.RLock()
	used := q.r.index.usage[idOfTenant(tenant)]
	q.r.mu.RUnlock()
	over := func(used, growth, limit int) bool {
		limited := tenant != "" && limit > 0
		return limited && growth > 0 && used+growth > limit
	}
	limit, e := q.limit, &event.OwnerLimitError{Tenant: tenant, Setting: settingBytes, Limit: q.r.config.Owners.ConfigPercent}
	if q.r.Agencies.OfTenant(tenant) != "" {
		limit.integrations, limit.mappings = agencyFactor*limit.integrations, agencyFactor*limit.mappings
	}
	switch {
	case over(used.integrations, growth.integrations, limit.integrations):
		e.Setting, e.Limit, e.Remedy = settingIntegrations, limit.integrations, "delete an integration"
	case over(used.mappings, growth.mappings, limit.mappings):
		e.Setting, e.Limit, e.Remedy = settingMappings, limit.mappings, "delete a mapping"
	case over(used.config, growth.config, limit.config):
		e.Remedy = fmt.Sprintf("delete or shorten integrations, mappings or API keys, which may use %d bytes in total", limit.config)
	case over(used.secrets, growth.secrets, limit.secrets):
		e.Remedy = fmt.Sprintf("remove or retire secrets, which may use %d bytes in total", limit.secrets)
	default:
		return nil
	}
	return e
}

// integrationGrowth returns what storing an integration would add to its tenant's usage.
func (q *Quota) integrationGrowth(in event.Integration) usage {
	// The fields that the registry maintains are left out, and so is Disabled, so that an owner who is above her
	// limit can still change an address or disable an integration.
	size := func(in event.Integration) int {
		in.V, in.Disabled, in.SecretsFor = 0, false, nil
		in.Created, in.HandedOver, in.Resumed, in.OldSecretsEnd = time.Time{}, time.Time{}, time.Time{}, time.Time{}
		return jsonSize(in)
	}
	was := q.r.Secrets.snapshot(in.ID)
	if was.entry == nil || was.entry.Integration.Tenant() != in.Tenant() {
		return usage{integrations: 1, config: size(in) + recordOverhead, secrets: storedSize(was.sealed)}
	}
	return usage{config: size(in) - size(was.entry.Integration)}
}

// mappingGrowth returns what storing a mapping would add to its tenant's usage. A stored mapping that is charged
// for the first time does not count as new.
func (q *Quota) mappingGrowth(m event.Mapping) usage {
	q.r.mu.RLock()
	was := q.r.index.mappings[m.ID]
	q.r.mu.RUnlock()
	if was == nil {
		return usage{mappings: 1, config: jsonSize(m) + recordOverhead}
	}
	m.V, m.ChargedTo = was.mapping.V, was.mapping.ChargedTo
	return usage{config: jsonSize(m) - jsonSize(was.mapping)}
}

// currentSize returns the size of the secrets' current values. It leaves out the previous values, so that an owner
// who is above her limit can still rotate a secret.
func currentSize(secrets event.Secrets) (size int) {
	for name := range withoutRetired(secrets) {
		size += len(name) + jsonSize(secrets.Current(name).Reveal())
	}
	return size
}

func jsonSize(v any) int {
	data, _ := json.Marshal(v) // the write reports a value that cannot be encoded
	return len(data)
}

// CreateCharged creates a record in the config bucket that belongs to another package, such as an API key. data
// is a JSON object whose field chargedTo is the tenant. CreateCharged returns an *event.OwnerLimitError if the
// tenant has no room for it.
func (q *Quota) CreateCharged(ctx context.Context, tenant, key string, data []byte) error {
	return q.within(ctx, tenant, func() usage { return usage{config: storedSize(data)} }, func() error {
		revision, err := q.r.config.Store.Config.Create(ctx, key, data)
		if err != nil {
			return err
		}
		return q.r.awaitAllNodes(ctx, recordKey{configBucket, key}, revision)
	})
}

// DeleteCharged deletes a record from the config bucket, and charges its delete marker to the tenant, if any.
func (q *Quota) DeleteCharged(ctx context.Context, tenant, key string) error {
	return deleteRecord(ctx, q.r.config.Store.Config, key, idOfTenant(tenant), 0)
}

// deleteRecord deletes a record and keeps its delete marker charged to the tenant. Most markers stay, so
// an owner could otherwise fill a bucket by creating and deleting records. Revision 0 matches any.
func deleteRecord(ctx context.Context, b Bucket, key string, tenant tenantID, revision uint64) error {
	if revision != 0 {
		return b.DeleteRevision(ctx, key, tenant.note(), revision)
	}
	if tenant != 0 {
		return b.DeleteWithNote(ctx, key, tenant.note())
	}
	return b.Delete(ctx, key)
}

// note returns the data of a delete marker that is charged to the tenant.
func (t tenantID) note() []byte {
	if t == 0 {
		return nil
	}
	return binary.BigEndian.AppendUint64(nil, uint64(t))
}
