// Package demo plays five wedding scenes against a running node. The couple and the viewer are real WebSocket
// clients; the couple uses the JavaScript SDK if Node.js is installed. The vendors are the simulators from
// package vendors. All traffic uses the node's public endpoints. The demo prints each step as it happens, and
// counts events when they arrive, not when they are sent.
//
// Run starts the clients' goroutines and at most one child process, for the SDK. It stops them before it
// returns.
//
// RunCluster plays a second story, in the files named cluster*.go. It starts its own nodes, and kills one of them during a change.
package demo
