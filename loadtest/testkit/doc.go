// Package testkit holds the helpers that the tests of every package share.
//
// # Tiers
//
// A test belongs to one of five tiers:
//
//   - By default it runs in "make check" and "make test".
//   - If it calls [Integration], directly or through a fixture, it runs in "make test" but not in "make check".
//   - If it calls [Variant] or [WholeNode], it runs in "make verify" instead of "make test". WholeNode excepts the scenes, whose
//     names begin with TestScene. There is one for each real part: a node, three nodes, ClickHouse, PostgreSQL, mail, an SDK and a browser.
//   - If its name begins with TestCluster, TestCrash or TestLong, it runs only in "make verify". These tests
//     call [Integration] too, so that "go test -short" leaves them out.
//   - If its name also ends with FindsMutations, it runs only in "make release-check".
//
// A plain "go test" runs all five.
//
// A test or fixture that needs more than Go, such as ClickHouse or a browser, also calls [Need].
//
// # Dates
//
// A test that runs on the real clock has no fixed dates; see [NextYear].
package testkit
