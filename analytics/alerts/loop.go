package alerts

// loopIncident returns the incident about some weddings that change in a loop.
func loopIncident(weddings []string) Incident {
	names := firstNames(weddings)
	subject := "The wedding " + names + " has"
	if len(weddings) > 1 {
		subject = "The weddings " + names + " have"
	}
	return Incident{
		ID: string(Loop), Kind: Loop, What: subject + " been changing in a loop", was: "weddings were changing in a loop",
		Effect: "messages about those changes are paced; make your webhook handler skip its own changes (see changedBy), and then check the current facts",
	}
}
