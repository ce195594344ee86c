// Package testkit holds the helpers that the tests of every package share.
//
// # Tiers
//
// A test belongs to one of three tiers:
//
//   - By default it runs in "make check" and "make test".
//   - If it calls [Integration], directly or through a fixture, it runs in "make test" but not in "make check".
//   - If its name begins with TestCluster, TestCrash or TestLong, it runs only in "make verify". These tests
//     call [Integration] too, so that "go test -short" leaves them out.
//
// A plain "go test" runs all three.
package testkit
