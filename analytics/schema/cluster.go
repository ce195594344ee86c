package schema

import "regexp"

var (
	definition = regexp.MustCompile(`(?m)^((?:CREATE TABLE IF NOT EXISTS|CREATE (?:MATERIALIZED )?VIEW IF NOT EXISTS|CREATE DATABASE IF NOT EXISTS|CREATE TABLE|ALTER TABLE|DROP TABLE IF EXISTS) \w+)`)
	engine     = regexp.MustCompile(`(?m)\bENGINE = (Aggregating|Collapsing|Replacing)?MergeTree\b`)
	window     = regexp.MustCompile(`\bnon_replicated_deduplication_window\b`)
)

// OnCluster rewrites a statement for a ClickHouse cluster. The result runs on every server and creates replicated
// tables at the servers' default_replica_path.
func OnCluster(statement, cluster string) string {
	statement = definition.ReplaceAllString(statement, "$1 ON CLUSTER '"+cluster+"'")
	statement = engine.ReplaceAllString(statement, "ENGINE = Replicated${1}MergeTree")
	return window.ReplaceAllString(statement, "replicated_deduplication_window")
}
