// Package model has the objectives, the reports, and the other plain values that package analytics shares with the actors.
// It does not import ClickHouse's driver, so that those packages and their tests are compiled and linked without it.
package model
