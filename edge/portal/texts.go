package portal

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording"
)

// texts holds the portal's texts from one catalog. Field comments explain the %s and %d placeholders.
type texts struct {
	code string // language code

	// Layout, errors and the list of updates.
	skip, pages                                   string
	opening, open                                 string
	ended, comeAgain, kept                        string
	broken, tryAgain                              string
	gone, goneText                                string
	sentTitle                                     string
	did                                           map[string]string // confirmations, by the value of the "did" query parameter
	topics                                        []topic
	outages                                       map[string]string // names of outage notices, by event type
	somethingElse                                 string
	otherNews                                     string // heading for updates without a wedding
	sentIntro, sentNone, sentLess                 string
	arrived, together, failed, older              string
	waits                                         string // the update is pending
	email                                         string
	retry, retryAll                               string // %d updates
	refused, noAnswer, unready, lacking, optedOut string
	failing                                       string // %s: the system
	failingText                                   string // %d pending updates
	incomplete, incompleteText                    string // %s: the system
	heldUntil, noFormat, reminder                 string // a time follows heldUntil

	// The start page.
	nextTitle, nextNone, allWeddings string
	oneOpen, severalOpen             string // %d weddings

	// Unreachable addresses.
	cannotReach                    string // %s: the address
	bounced, complained, sendStart string
	checkContact, verify           string

	// Limits.
	tooLong, tooLongText, limitReached     string
	setupLimit, messageLimit, backlogLimit string
	rateLimit                              string
	queueFull, budgetSpent, withdrawn      string // why an update was not delivered

	notifyTitle, notifyIntro, notifyNone      string
	add, how, address, addressHelp, sendCode  string
	enterCode, codeSent                       string // %s: the address
	codeLabel, confirm, otherAddress          string
	news, when, atOnce, quarterly, daily      string
	quietHours, from, until, zone, zoneHelp   string
	urgent, outageHelp                        string
	change, save, test, remove, back          string
	chooseContact, chooseNews, wrongHours     string
	wrongAddress, notSent, tooMany, wrongCode string
	newCode, noAccounts, everything           string
	codeHelp, contactBroken, contactUnmapped  string
	removeHelp                                string // %s: the address
	kinds                                     string // %d event types
	quietFrom                                 string // %s to %s

	calendarTitle, calendarIntro, subscribe             string
	calendarAddress, copy, copied                       string
	inGoogle, inOutlook                                 string
	weddings, noWeddings, wedding, cancelled, postponed string
	linkHelp, renew, renewHelp                          string
	google                                              googleTexts

	systemsTitle, systemsIntro, needsYou, connected string
	connectOne, connect, disconnect, more, settings string
	disconnectHelp, paused, unmappedText            string
	fields                                          map[string][2]string // label and help by field name; other fields stay in English
	secretFor, secretHelp                           string               // %s: the vendor
	enterSecret                                     string
	makeSecret, tryIt                               string
	tryHelp                                         string // %s: the vendor
	fixIt, tryNowText, trying                       string
	notReady, tookTest, checkAddress, keyMissing    string
	refusedTest                                     string // %d: the HTTP status
}

// googleTexts holds the texts about a connected Google calendar.
type googleTexts struct {
	title, intro, connect, connected, lost, broken string
	disconnectHelp, closeTab, others               string
	results                                        map[string]string // by the value of the "google" query parameter
}

// topic is an event type with the name and example that guests see.
type topic struct{ kind, name, example string }

// topicName returns the translated name of an event type, or the title of a custom type.
func (v *visit) topicName(kind string) string {
	for _, h := range v.topics {
		if h.kind == kind {
			return h.name
		}
	}
	switch kind {
	case event.WeddingReminder:
		return v.reminder
	case event.WeddingUpdate:
		return lang(v.code).catalog().Title(kind)
	}
	return cmp.Or(v.outages[kind], v.OwnTitle(kind), v.somethingElse)
}

// textsIn returns the texts for a language tag such as de-AT. Every language except German gets English.
func textsIn(language string) *texts {
	code, _, _ := strings.Cut(strings.ToLower(language), "-")
	if code == german.code {
		return german
	}
	return english
}

// textsFor chooses the texts by Accept-Language, for a visitor without a session.
func textsFor(r *http.Request) *texts {
	first, _, _ := strings.Cut(r.Header.Get("Accept-Language"), ",")
	return textsIn(strings.TrimSpace(first))
}

var english, german = newTexts("en"), newTexts("de")

func newTexts(code string) *texts { //nolint:funlen // one line for each text
	c := wording.In(code)
	say := c.Say
	return &texts{
		code: c.Code(),
		skip: say("Skip to content"), pages: say("Pages"),
		opening: say("Opening your page"), open: say("Open"),
		ended:     say("Please open this page again"),
		comeAgain: say("Your session has expired, or this link has already been used. Go back to your planner’s website and open the page from there."),
		kept:      say("We have kept what you entered. Open the same form again to continue."),
		broken:    say("Something went wrong"), tryAgain: say("Please try again in a moment. Nothing has been lost."),
		gone: say("Page not found"), goneText: say("It may have been changed or removed. Please choose a page from the menu."),

		tooLong: say("Your entry is too long"), tooLongText: say("Nothing was saved. Please go back and shorten what you entered."),
		limitReached: say("Limit reached"),
		setupLimit:   say("You cannot add any more systems or notifications. Remove one that you no longer need, or ask your planner to raise the limit."),
		messageLimit: say("You have reached your daily message limit, which includes codes and tests. We will still notify you of cancellations and date changes. Please try again tomorrow, or contact your planner."),
		backlogLimit: say("Too many of your updates have not been delivered yet. Please check that your systems are running, and try again later."),
		rateLimit:    say("You have sent too many tests or codes in a short time. Please try again in an hour."),
		withdrawn:    say("This update is no longer set up to be sent to you."),
		queueFull:    say("Too many updates were already waiting for your systems. Please check that they are running, then resend this update."),
		budgetSpent:  say("Your daily message limit had been reached. You can resend this update from the next day."),

		sentTitle: say("Updates"),
		did: map[string]string{
			"retried":      say("We are sending it again."),
			"stuck":        say("We did not resend it. Either you already have a newer update, or your system is not ready to receive it."),
			"code":         say("Your code is on its way."),
			"saved":        say("Saved."),
			"held":         say("Saved. Any updates that are already waiting keep their time. To get them now, choose “Immediately” without quiet hours."),
			"confirmed":    say("Confirmed. We will send your notifications to this address."),
			"removed":      say("Removed. We will no longer send notifications to this address."),
			"connected":    say("Connected. To finish, create a key if one is offered below, then send a test."),
			"disconnected": say("Disconnected. We will no longer send updates to this system."),
			"renewed":      say("Here is your new calendar link. The old one no longer works."),
			"tested":       say("We have sent you a test message."),
			"untested":     say("We could not send the test message. Please try again later."),
		},
		topics: []topic{
			{adapter.TypeTimelineUpdated, say("Schedule changed"), say("The ceremony starts at 16:00 instead of 15:00.")},
			{adapter.TypeWeddingDateChanged, say("Wedding date changed"), say("The wedding moves from 20 June to 5 September.")},
			{adapter.TypeWeddingCancelled, say("Wedding cancelled"), say("Amélie & Jonas have cancelled their wedding on 20 June.")},
			{adapter.TypeGuestCountChanged, say("Guest count changed"), say("There will be 118 guests instead of 124.")},
			{adapter.TypeBookingConfirmed, say("Booking confirmed"), say("The booking for 20 June is confirmed.")},
			{adapter.TypeBookingUpdated, say("Booking changed"), say("The booking now runs until midnight.")},
			{adapter.TypeBookingCancelled, say("Booking cancelled"), say("The booking for 20 June has been cancelled.")},
			{adapter.TypeCapacityChanged, say("Venue capacity changed"), say("The Orangerie seats 110 guests instead of 140.")},
			{adapter.TypeSetupChanged, say("Venue layout changed"), say("Twelve round tables, dance floor by the east door.")},
			{adapter.TypeClientMessage, say("New message"), say("“Could we take the group photos before the champagne?”")},
		},
		outages:       map[string]string{event.OutageStarted: say("Your system is not receiving updates"), event.OutageEnded: say("Your system is working again")},
		somethingElse: say("Other change"), otherNews: say("Other updates"),
		sentIntro: say("The updates we have sent you about your weddings, newest first."),
		sentNone:  say("No updates yet. When we notify you of a change to one of your weddings, it will appear here."),
		sentLess:  say("The full list is not available right now. Below are only the updates that have not reached you."),
		arrived:   say("Delivered"), together: say("Included in a summary"), failed: say("Not delivered"), older: say("Older updates"),
		waits: say("Not sent yet"), email: say("Email"),
		retry: say("Resend"), retryAll: say("Resend all %d"),
		refused:        say("Your system rejected this update."),
		noAnswer:       say("Your system did not respond."),
		unready:        say("Your system was not fully set up."),
		lacking:        say("This update is missing information that your system needs."),
		optedOut:       say("You have unsubscribed from messages to this address."),
		failing:        say("%s is not receiving updates"),
		failingText:    say("Updates waiting: %d. We will keep trying and send them in order once your system responds. Please check that it is running."),
		incomplete:     say("%s is not fully set up"),
		incompleteText: say("Please finish the setup under “My systems”, or ask your planner for help. Then resend any updates that were not delivered."),
		heldUntil:      say("Will be sent on"), reminder: say("Reminder"),
		noFormat: say("Cannot receive cancellations. Please enter this one there yourself."),

		nextTitle: say("Your next weddings"), allWeddings: say("Show all weddings"),
		nextNone: say("You have no upcoming weddings. They will appear here automatically."),
		oneOpen:  say("One wedding is waiting for your confirmation."), severalOpen: say("%d weddings are waiting for your confirmation."),

		cannotReach:  say("We cannot reach you at %s"),
		bounced:      say("Our last message to this address could not be delivered."),
		complained:   say("One of our emails was reported as spam, so we have stopped writing to this address."),
		sendStart:    say("To receive text messages again, first reply START to our last one."),
		checkContact: say("Check your notifications"), verify: say("Verify again"),

		newCode: say("Send a new code"), everything: say("All updates"),
		noAccounts: say("Notifications cannot be set up here yet. Please tell your planner how you would like to be contacted."),

		notifyTitle: say("Notifications"),
		notifyIntro: say("We notify you when something changes for one of your weddings."),
		notifyNone:  say("You have not set up any notifications yet."),
		add:         say("Add a notification"), how: say("How should we contact you?"),
		address:     say("Email address or phone number"),
		addressHelp: say("Start phone numbers with the country code, such as +44."),
		sendCode:    say("Send me a code"),
		enterCode:   say("Enter the code"), codeSent: say("We have sent a code to %s. It is valid for 15 minutes."),
		codeLabel: say("Code"), confirm: say("Confirm"), otherAddress: say("Use a different address"),
		news: say("What do you want to hear about?"), when: say("How often?"),
		atOnce: say("Immediately"), quarterly: say("As a summary for each wedding, at most every 15 minutes"), daily: say("As a daily summary for each wedding"),
		quietHours: say("Quiet hours: do not notify me between these times"), from: say("From"), until: say("Until"),
		zone: say("Time zone"), zoneHelp: say("Used for your quiet hours and for the times in our messages."),
		urgent:     say("Always notify me immediately if a wedding is cancelled or its date changes"),
		outageHelp: say("We also notify you if one of your systems has been unreachable for an hour, but not during quiet hours."),
		change:     say("Edit"), save: say("Save"), test: say("Send a test"), remove: say("Remove"), back: say("Back"),
		chooseContact:   say("Please choose how we should contact you."),
		chooseNews:      say("Please choose at least one type of update."),
		wrongHours:      say("Please check the quiet hours and the time zone. Enter times such as 22:00 and 07:00, and a time zone such as Europe/Berlin."),
		wrongAddress:    say("Please enter one valid email address or phone number. Phone numbers must start with the country code, such as +44."),
		notSent:         say("We could not send the code. Please check the address or number, which must start with the country code, such as +44. You can also choose another contact method."),
		tooMany:         say("You have requested too many codes in the past hour. Please try again later."),
		wrongCode:       say("The code is incorrect or has expired. Please check it, or request a new one."),
		codeHelp:        say("Enter this code on the page where you requested it. If you did not request it, you can ignore this message."),
		contactBroken:   say("These notifications are not working right now. Please contact your planner."),
		contactUnmapped: say("We are not sending any updates to this address. Choose “Edit” to select them."),
		removeHelp:      say("We will stop notifying you at %s, even of cancellations. Updates that are still waiting will not be sent."),
		kinds:           say("Update types: %d"), quietFrom: say("Quiet hours %s–%s"),

		calendarTitle: say("Calendar"),
		calendarIntro: say("See all your weddings in the calendar app you already use. Changes appear automatically."),
		subscribe:     say("Add to my calendar"), calendarAddress: say("Calendar link"), copy: say("Copy"), copied: say("Copied"),
		inGoogle:  say("Google Calendar: next to “Other calendars”, click +, choose “From URL” and paste the link."),
		inOutlook: say("Outlook: click “Add calendar”, choose “Subscribe from web” and paste the link."),
		weddings:  say("Weddings"), noWeddings: say("No weddings yet. They will appear here automatically."), wedding: say("Wedding"), cancelled: say("Cancelled|wedding"),
		postponed: say("Postponed"),
		renew:     say("Create a new link"),
		linkHelp:  say("Anyone with the link can see your calendar. If it has fallen into the wrong hands, create a new one."),
		renewHelp: say("The old link will stop working, so you will need to add the calendar again."),
		google: googleTexts{
			title: say("Google Calendar"), connect: say("Connect Google Calendar"), others: say("Other calendar apps"),
			intro:          say("Get changes within seconds. We create a separate calendar for your weddings, and cannot see your other calendars."),
			connected:      say("Connected. Your upcoming weddings appear in a calendar of their own, with your times."),
			lost:           say("Your Google calendar is no longer being updated, because our access has ended or the calendar has been deleted. Please connect it again."),
			broken:         say("Your Google calendar is not being updated right now. Please contact your planner."),
			disconnectHelp: say("We will delete the wedding calendar from your Google account, including any entries that you have added to it. If we no longer have access, please delete it yourself."),
			closeTab:       say("You can close this tab and reload the page that you came from."),
			results: map[string]string{
				googleDenied: say("Nothing was connected, because you did not allow access."),
				googleFailed: say("We could not connect your calendar. Please try again, and allow the access that Google asks about."),
				googleKept:   say("Google did not delete the calendar, so it is still connected. Please try again later."),
			},
		},

		systemsTitle: say("My systems"),
		systemsIntro: say("Connect the software you work with, and it receives every change automatically."),
		needsYou:     say("Needs attention"), connected: say("Connected"),
		connectOne: say("Connect a system"), connect: say("Connect"), disconnect: say("Disconnect"), more: say("More settings"), settings: say("Settings"),
		disconnectHelp: say("We will stop sending updates to this system, including any that have not been sent yet. Its settings will be deleted."),
		fields:         map[string][2]string{"url": {say("Webhook address"), say("We send your updates to this address.")}},
		secretFor:      say("Secret key for %s"),
		secretHelp:     say("%s uses this key to recognize our messages. Create a key, and we will show you where to enter it. Your previous key keeps working in the meantime."),
		enterSecret:    say("Copy this key now. It will not be shown again."), makeSecret: say("Create a key"),
		tryIt: say("Test the connection"), tryHelp: say("Send %s a sample update."),
		fixIt:      say("Please check that it is running and that the settings below are correct. We keep your updates in the meantime and will send them in order."),
		tryNowText: say("Try again now"), trying: say("We are trying again now. Outstanding updates will be sent in order."),
		notReady:     say("The setup is not complete yet. Please follow the steps on this page."),
		tookTest:     say("It works: your system received the test."),
		checkAddress: say("Please check that the address is correct and that the system is running."),
		keyMissing:   say("It probably does not have the key yet. Create a key on this page and enter it there."),
		paused:       say("Paused by your planner"),
		unmappedText: say("No updates are set up to be sent there. Please contact your planner."),
		refusedTest:  say("Your system rejected the test (error %d)."),
	}
}
