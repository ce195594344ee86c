// Package manual is a frozen copy of the Go code in release 1.8's manual. Its subdirectories have the examples. "make lint" compiles
// them against the current tree. Change them only for a break whose upgrade step is in the changelog.
package manual
