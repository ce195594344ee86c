// Package season tests that what suppliers receive is true. It has only tests, which docs/season.md explains how to run.
//
// A seed and a set of features make a script: rounds of operations, each followed by a rest. The script is played against
// real nodes on a manual clock, through the HTTP API. After each rest, the oracle compares what arrived at the simulated
// vendors with the wedding, the planner's table and the SLO's counts.
//
//	script ──> operations ──> nodes ──> mail, SMS, CRM, feed ──> evidence ──> checks ──> story
//	                            └─────> wedding, table, SLO ────────┘
//
// The oracle imports none of the product's rules. It reads messages as text, as a supplier does.
//
// Three tables define the test: operations, checks and combinations.
package season
