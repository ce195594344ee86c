package alerts

// FailingJobs describes the background jobs of one node that panic repeatedly.
type FailingJobs struct {
	Node  string
	Which string // such as "repeated panics in preflight, reminders"
}

func (j FailingJobs) incident() Incident {
	return Incident{
		ID:     string(Jobs) + ":" + j.Node,
		Kind:   Jobs,
		What:   "Background jobs on the node " + j.Node + " have been failing",
		Effect: j.Which,
		was:    "background jobs on the node " + j.Node + " were failing",
	}
}
