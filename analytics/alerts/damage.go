package alerts

// Damage describes the damage that one node has found in the log.
type Damage struct {
	Node   string
	Detail string // what is affected, where the files are, and the remedy
}

func (d Damage) incident() Incident {
	return Incident{
		ID:     "damage:" + d.Node,
		Kind:   NodeDown,
		What:   "The node " + d.Node + " has been reporting damage to the log",
		Effect: d.Detail,
		was:    "the node " + d.Node + " reported damage to the log",
	}
}
