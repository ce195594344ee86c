// Package guides provides step-by-step instructions for connecting each vendor's system. The admin page and the
// portal show them, and this package's test copies them into docs/vendors.
package guides

import (
	"fmt"

	"github.com/wedsync/wedsync/actors/wording"
)

// Guide explains how to connect one vendor's system.
type Guide struct {
	Steps  []string // the steps that lead to a completed form, in order
	Secret string   // where to enter the generated secret; empty if the vendor needs none
	Works  string   // what the user sees in the vendor's system after a successful test
}

// For returns a vendor's guide in language, which is "en" or "de". It returns false if there is no such guide.
func For(vendor, language string) (Guide, bool) {
	if language != "en" && language != "de" {
		return Guide{}, false
	}
	g, has := all(wording.In(language).Say)[vendor]
	return g, has
}

// all returns the translated guides by vendor.
func all(say func(phrase string, args ...any) string) map[string]Guide {
	pasteURL := say("Paste the address into “Webhook address”.")
	shareKey := say("Send it to the person or service that gave you the address. They use it to check that a message comes from us.")
	shoot := say("The test for a schedule change moves %s in %s to 20 June 2026, 16:00, at Château de Vaux.")
	guests := say("The test for a new guest count sets the number of guests to 118 for %s.")
	viaWebhook := func(getAddress, works string) Guide {
		return Guide{Steps: []string{getAddress, pasteURL}, Secret: shareKey, Works: works}
	}
	return map[string]Guide{
		"studiocloud": viaWebhook(
			say("Studio Cloud no longer offers an API. Ask the person or service that enters your data into Studio Cloud for a webhook address."),
			fmt.Sprintf(shoot, say("a shoot"), say("Studio Cloud"))),
		"irisworks": viaWebhook(
			say("As far as we know, Iris Works has no setting for this. Ask Iris Works support, or the automation service you use with it, for a webhook address."),
			fmt.Sprintf(shoot, say("a session"), say("Iris Works"))),
		"shootq": viaWebhook(
			say("Ask ShootQ support, or the service that keeps your jobs up to date, for a webhook address. Do not use the address of the ShootQ contact form, because every change would create a new lead."),
			fmt.Sprintf(shoot, say("a job"), "ShootQ")),
		"venuemaster": viaWebhook(
			say("Ask the person who manages VenueMaster at your venue for a webhook address that accepts changes to events."),
			fmt.Sprintf(guests, say("the event in VenueMaster"))),
		"partyrental": viaWebhook(
			say("Ask the person who manages PartyRental at your company for a webhook address that accepts changes to orders."),
			fmt.Sprintf(guests, say("the order in PartyRental"))),
		"eventplanning": viaWebhook(
			say("Ask EventPlanning.com support, or the person who set up your account, for the account's webhook address."),
			fmt.Sprintf(guests, say("the event on EventPlanning.com"))),
		"webhook": {
			Steps: []string{
				say("In your software, look for “Webhooks”, often under Settings or Integrations, and add an endpoint. It must support Standard Webhooks. If you are not sure, ask the maker of the software."),
				pasteURL,
			},
			Secret: say("Paste it into the endpoint's signing secret field."),
			Works:  say("The test appears in your software's list of received webhooks."),
		},
		"slack": {
			Steps: []string{
				say("Open api.slack.com/apps, click “Create New App”, then “From scratch”, and choose your workspace."),
				say("In the app, open “Incoming Webhooks” and turn on “Activate Incoming Webhooks”."),
				say("Click “Add New Webhook”, choose the channel that should receive the updates, and click “Allow”."),
				say("Copy the webhook URL and paste it into “Incoming webhook URL”."),
			},
			Works: say("The test message appears in that channel immediately."),
		},
		"tripleseat": {
			Steps: []string{
				say("Sign in to Tripleseat as an admin, and open Settings, then “Tripleseat API & Webhooks”."),
				say("Click “View or Edit Client Applications”, then “+ New Application”. Give the application the scopes events:read and events:write."),
				say("Save the application. Copy its “UID” and “Secret” into the fields with the same names."),
			},
			Works: fmt.Sprintf(guests, say("the event that you entered under “Event ID”")),
		},
		"vsco": {
			Steps: []string{
				say("In VSCO Workspace, open Settings, then “API Integrations”."),
				say("Create a key with Read/Write permission and paste it into “API key”."),
				say("Under “Link”, enter the address of the page where you and your planner view your weddings."),
			},
			Works: say("Your Workspace calendar then shows “Amélie & Jonas” on 20 June 2026. You can delete this entry."),
		},
	}
}
