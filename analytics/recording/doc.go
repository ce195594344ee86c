// Package recording runs the embedded ClickHouse, if one is configured, and runs the recorder on one elected node.
// That node also copies the weddings.
// It reports why records are not reaching ClickHouse. It also chooses the data source for alerts: ClickHouse,
// unless that is unavailable or lagging.
package recording
