// Package guides provides step-by-step instructions for connecting each vendor's system. The admin page and the
// portal show them.
package guides

import "github.com/wedsync/wedsync/actors/wording"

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
	viaBridge := func(name string, steps ...string) Guide {
		works := say("The service receives a sample wedding on 20 June 2026. What then appears in %s depends on that service.", name)
		return Guide{Steps: append(steps, pasteURL), Secret: shareKey, Works: works}
	}
	photoCRM := func(name, advice string) Guide {
		return viaBridge(name,
			say("We cannot enter changes in this system ourselves. Instead, open “Calendar” to see your weddings in your own calendar, and “Notifications” to be told of each change."),
			advice,
			say("Continue only if you have a service that enters data in this system for you. Ask it for a webhook address."))
	}
	return map[string]Guide{
		"studiocloud": photoCRM("Studio Cloud",
			say("Studio Cloud's paid plans sync with one Google calendar, “StudioCloud Calendar”. Ask your planner whether your weddings can be written to that calendar.")),
		"irisworks": photoCRM("Iris Works", say("Enter each change in Iris Works yourself.")),
		"shootq": photoCRM("ShootQ",
			say("Enter each change in ShootQ yourself. Do not use the address of the ShootQ contact form here, because every change would create a new lead.")),
		"venuemaster": viaBridge("VenueMaster",
			say("Ask the person who manages VenueMaster at your venue for a webhook address that accepts changes to events.")),
		"partyrental": viaBridge("PartyRental",
			say("Ask the person who manages PartyRental at your company for a webhook address that accepts changes to orders.")),
		"eventplanning": viaBridge("EventPlanning.com",
			say("Ask EventPlanning.com support, or the person who set up your account, for the account's webhook address.")),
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
			Works: say("The test only checks the connection, and changes no booking."),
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
