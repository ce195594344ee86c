package node_test

import "testing"

func TestAParticipantReadsTheProductsOwnWording(t *testing.T) {
	t.Parallel()
	a := openStudioWithLinks(t)
	a.call("PUT /api/weddings/w1/participants/1", `{"name":"Ines","role":"Caterer","email":"ines@crew.test"}`)
	a.wantMail(1, "Wedding details")

	a.call("PUT /api/event-types/rsvp.received", `{"title":"A guest has answered"}`)
	a.announce("supplier:dashboard:1", "rsvp.received", `"zip":"W1","guestCount":2,"guests":[{"name":"Ana"}]`)
	a.wantMail(2, "A guest has answered: Noor & Sam", "Zip: W1\r\nGuests: 2\r\nGuests 1: Name: Ana")

	a.call("PUT /api/event-types/rsvp.received", `{"message":{"subject":"payload.name + ' is coming'","text":"'To ' + couple","link":"'https://app.test/rsvp'"}}`)
	a.announce("supplier:dashboard:1", "rsvp.received", `"name":"Ben","zip":"W2 4RU"`)
	a.wantMail(3, "Subject: Ben is coming\r\n", "To Noor & Sam", `"https://app.test/rsvp"`, "!W2 4RU", "!app.test/rsvp/unsubscribe")
}
