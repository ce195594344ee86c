package main

import "fmt"

// release measures the table in docs/measure/load.md.
func release(b *bench) (rows []row) {
	for _, measure := range []func(*bench) []row{releaseChanges, releaseDeliveries, releaseLatency, onNode(fewLarge), room, onNode(idle)} {
		end := b.Section()
		rows = append(rows, measure(b)...)
		end()
	}
	return rows
}

// besideBare returns a row that compares a node's value with the bare server's.
func besideBare(what string, node, bare float64) row {
	return row{what, fmt.Sprintf("%.1f, %.2f times the minimal server's %.1f", node, node/bare, bare), ""}
}

func releaseChanges(b *bench) []row {
	runs := b.changesInTurns(broadcasting(b.one(10*changeSuppliers), timelineBody), broadcasting(b.bare(true), timelineBody))
	return []row{
		besideBare(fmt.Sprintf("changes per second, to %d suppliers each", changeSuppliers), runs[0].rate, runs[1].rate),
		besideBare("  CPU time for one change, ms", runs[0].cpu, runs[1].cpu),
	}
}

func releaseDeliveries(b *bench) []row {
	runs := b.inTurns(b.scaled(windowEvents), 1000, b.one(200), b.bare(true))
	return []row{besideBare("events per second, with one delivery and no facts", runs[0].rate, runs[1].rate)}
}

func releaseLatency(b *bench) []row {
	runs := b.steadily(b.one(1), b.bare(true))
	node, bare := runs[0].deliver, runs[1].deliver
	return []row{
		besideBare("from publish to delivery, at 1,000 events per second: p50, ms", node.Milliseconds(50), bare.Milliseconds(50)),
		besideBare("  p99, ms", node.Milliseconds(99), bare.Milliseconds(99)),
	}
}
