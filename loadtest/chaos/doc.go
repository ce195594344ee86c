// Command chaos injects faults into a three-node cluster while clients publish and subscribe and vendors receive
// deliveries. Each node is a process in its own network namespace. Package checker then compares what all of
// them observed. See docs/chaos.md.
package main
