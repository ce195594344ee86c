// Package loadtest is the parent of the tools that put load on wedsync and verify the results at the receiving
// end. Its subpackage vendors simulates the vendors, and checker judges what they received. The packages load, bench,
// bystander, agreement, chaos, e2e and upgrade run real nodes, which package rig starts and loads for them.
package loadtest
