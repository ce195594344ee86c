// Package loadtest is the parent of the tools that put load on wedsync and verify the results at the receiving
// end. Its subpackage vendors simulates the vendors.
package loadtest
