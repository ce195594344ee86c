package alerts

// Unreviewed counts the weddings and deliveries that wait for a review after a restore or a salvage.
type Unreviewed struct {
	Weddings   int
	Deliveries uint64
}

func (u Unreviewed) incident() Incident {
	paused := "reminders are paused"
	if u.Deliveries > 0 {
		paused += " and " + counted(u.Deliveries, "delivery waits", "deliveries wait")
	}
	return Incident{
		ID:       "review",
		Kind:     Unapplied,
		What:     "After a restore or a salvage, " + counted(uint64(u.Weddings), "wedding has", "weddings have") + " been waiting for a review",
		Effect:   paused + `; enter the missing changes, and then run "wedsync weddings review --all"`,
		Waiting:  u.Deliveries,
		Weddings: u.Weddings,
		was:      "weddings were waiting for a review",
	}
}
