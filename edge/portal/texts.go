package portal

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// texts holds every text of the portal in one language. Field comments explain the %s and %d placeholders.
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

	calendarTitle, calendarIntro, subscribe  string
	calendarAddress, copy, copied            string
	inGoogle, inOutlook                      string
	weddings, noWeddings, wedding, cancelled string
	linkHelp, renew, renewHelp               string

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

// topic is an event type with the name and example that guests see.
type topic struct{ kind, name, example string }

// topicName returns the translated name of an event type, or the title of a custom type.
func (v *visit) topicName(kind string) string {
	for _, h := range v.topics {
		if h.kind == kind {
			return h.name
		}
	}
	if kind == event.WeddingReminder {
		return v.reminder
	}
	return cmp.Or(v.outages[kind], v.OwnTitle(kind), v.somethingElse)
}

// textsIn returns the texts for a language tag such as de-AT. Every language except German gets English.
func textsIn(language string) *texts {
	code, _, _ := strings.Cut(strings.ToLower(language), "-")
	if code == german.code {
		return &german
	}
	return &english
}

// textsFor chooses the texts by Accept-Language, for a visitor without a session.
func textsFor(r *http.Request) *texts {
	first, _, _ := strings.Cut(r.Header.Get("Accept-Language"), ",")
	return textsIn(strings.TrimSpace(first))
}

var english = texts{ //nolint:gosec // these are page texts, not credentials
	code: "en",
	skip: "Skip to content", pages: "Pages",
	opening: "Opening your page", open: "Open",
	ended:     "Please open this page again",
	comeAgain: "Your session has expired, or this link has already been used. Go back to your planner’s website and open the page from there.",
	kept:      "We have kept what you entered. Open the same form again to continue.",
	broken:    "Something went wrong", tryAgain: "Please try again in a moment. Nothing has been lost.",
	gone: "Page not found", goneText: "It may have been changed or removed. Please choose a page from the menu.",

	tooLong: "Your entry is too long", tooLongText: "Nothing was saved. Please go back and shorten what you entered.",
	limitReached: "Limit reached",
	setupLimit:   "You cannot add any more systems or notifications. Remove one that you no longer need, or ask your planner to raise the limit.",
	messageLimit: "You have reached your daily message limit, which includes codes and tests. We will still notify you of cancellations and date changes. Please try again tomorrow, or contact your planner.",
	backlogLimit: "Too many of your updates have not been delivered yet. Please check that your systems are running, and try again later.",
	rateLimit:    "You have sent too many tests or codes in a short time. Please try again in an hour.",
	withdrawn:    "This update is no longer set up to be sent to you.",
	queueFull:    "Too many updates were already waiting for your systems. Please check that they are running, then resend this update.",
	budgetSpent:  "Your daily message limit had been reached. You can resend this update from the next day.",

	sentTitle: "Updates",
	did: map[string]string{
		"retried":      "We are sending it again.",
		"stuck":        "We did not resend it. Either you already have a newer update, or your system is not ready to receive it.",
		"code":         "Your code is on its way.",
		"saved":        "Saved.",
		"held":         "Saved. Any updates that are already waiting keep their time. To get them now, choose “Immediately” without quiet hours.",
		"confirmed":    "Confirmed. We will send your notifications to this address.",
		"removed":      "Removed. We will no longer send notifications to this address.",
		"connected":    "Connected. To finish, create a key if one is offered below, then send a test.",
		"disconnected": "Disconnected. We will no longer send updates to this system.",
		"renewed":      "Here is your new calendar link. The old one no longer works.",
		"tested":       "We have sent you a test message.",
		"untested":     "We could not send the test message. Please try again later.",
	},
	topics: []topic{
		{adapter.TypeTimelineUpdated, "Schedule changed", "The ceremony starts at 16:00 instead of 15:00."},
		{adapter.TypeWeddingDateChanged, "Wedding date changed", "The wedding moves from 20 June to 5 September."},
		{adapter.TypeWeddingCancelled, "Wedding cancelled", "Amélie & Jonas have cancelled their wedding on 20 June."},
		{adapter.TypeGuestCountChanged, "Guest count changed", "There will be 118 guests instead of 124."},
		{adapter.TypeBookingConfirmed, "Booking confirmed", "The booking for 20 June is confirmed."},
		{adapter.TypeBookingUpdated, "Booking changed", "The booking now runs until midnight."},
		{adapter.TypeBookingCancelled, "Booking cancelled", "The booking for 20 June has been cancelled."},
		{adapter.TypeCapacityChanged, "Venue capacity changed", "The Orangerie seats 110 guests instead of 140."},
		{adapter.TypeSetupChanged, "Venue layout changed", "Twelve round tables, dance floor by the east door."},
		{adapter.TypeClientMessage, "New message", "“Could we take the group photos before the champagne?”"},
	},
	outages:       map[string]string{event.OutageStarted: "Your system is not receiving updates", event.OutageEnded: "Your system is working again"},
	somethingElse: "Other change", otherNews: "Other updates",
	sentIntro: "The updates we have sent you about your weddings, newest first.",
	sentNone:  "No updates yet. When we notify you of a change to one of your weddings, it will appear here.",
	sentLess:  "The full list is not available right now. Below are only the updates that have not reached you.",
	arrived:   "Delivered", together: "Included in a summary", failed: "Not delivered", older: "Older updates",
	waits: "Not sent yet", email: "Email",
	retry: "Resend", retryAll: "Resend all %d",
	refused:        "Your system rejected this update.",
	noAnswer:       "Your system did not respond.",
	unready:        "Your system was not fully set up.",
	lacking:        "This update is missing information that your system needs.",
	optedOut:       "You have unsubscribed from messages to this address.",
	failing:        "%s is not receiving updates",
	failingText:    "Updates waiting: %d. We will keep trying and send them in order once your system responds. Please check that it is running.",
	incomplete:     "%s is not fully set up",
	incompleteText: "Please finish the setup under “My systems”, or ask your planner for help. Then resend any updates that were not delivered.",
	heldUntil:      "Will be sent on", reminder: "Reminder",
	noFormat: "Cannot receive cancellations. Please enter this one there yourself.",

	nextTitle: "Your next weddings", allWeddings: "Show all weddings",
	nextNone: "You have no upcoming weddings. They will appear here automatically.",
	oneOpen:  "One wedding is waiting for your confirmation.", severalOpen: "%d weddings are waiting for your confirmation.",

	cannotReach:  "We cannot reach you at %s",
	bounced:      "Our last message to this address could not be delivered.",
	complained:   "One of our emails was reported as spam, so we have stopped writing to this address.",
	sendStart:    "To receive text messages again, first reply START to our last one.",
	checkContact: "Check your notifications", verify: "Verify again",

	newCode: "Send a new code", everything: "All updates",
	noAccounts: "Notifications cannot be set up here yet. Please tell your planner how you would like to be contacted.",

	notifyTitle: "Notifications",
	notifyIntro: "We notify you when something changes for one of your weddings.",
	notifyNone:  "You have not set up any notifications yet.",
	add:         "Add a notification", how: "How should we contact you?",
	address:     "Email address or phone number",
	addressHelp: "Start phone numbers with the country code, such as +44.",
	sendCode:    "Send me a code",
	enterCode:   "Enter the code", codeSent: "We have sent a code to %s. It is valid for 15 minutes.",
	codeLabel: "Code", confirm: "Confirm", otherAddress: "Use a different address",
	news: "What do you want to hear about?", when: "How often?",
	atOnce: "Immediately", quarterly: "As a summary for each wedding, at most every 15 minutes", daily: "As a daily summary for each wedding",
	quietHours: "Quiet hours: do not notify me between these times", from: "From", until: "Until",
	zone: "Time zone", zoneHelp: "Used for your quiet hours and for the times in our messages.",
	urgent:     "Always notify me immediately if a wedding is cancelled or its date changes",
	outageHelp: "We also notify you if one of your systems has been unreachable for an hour, but not during quiet hours.",
	change:     "Edit", save: "Save", test: "Send a test", remove: "Remove", back: "Back",
	chooseContact:   "Please choose how we should contact you.",
	chooseNews:      "Please choose at least one type of update.",
	wrongHours:      "Please check the quiet hours and the time zone. Enter times such as 22:00 and 07:00, and a time zone such as Europe/Berlin.",
	wrongAddress:    "Please enter one valid email address or phone number. Phone numbers must start with the country code, such as +44.",
	notSent:         "We could not send the code. Please check the address or number, which must start with the country code, such as +44. You can also choose another contact method.",
	tooMany:         "You have requested too many codes in the past hour. Please try again later.",
	wrongCode:       "The code is incorrect or has expired. Please check it, or request a new one.",
	codeHelp:        "Enter this code on the page where you requested it. If you did not request it, you can ignore this message.",
	contactBroken:   "These notifications are not working right now. Please contact your planner.",
	contactUnmapped: "We are not sending any updates to this address. Choose “Edit” to select them.",
	removeHelp:      "We will stop notifying you at %s, even of cancellations. Updates that are still waiting will not be sent.",
	kinds:           "Update types: %d", quietFrom: "Quiet hours %s–%s",

	calendarTitle: "Calendar",
	calendarIntro: "See all your weddings in the calendar app you already use. Changes appear automatically.",
	subscribe:     "Add to my calendar", calendarAddress: "Calendar link", copy: "Copy", copied: "Copied",
	inGoogle:  "Google Calendar: next to “Other calendars”, click +, choose “From URL” and paste the link.",
	inOutlook: "Outlook: click “Add calendar”, choose “Subscribe from web” and paste the link.",
	weddings:  "Weddings", noWeddings: "No weddings yet. They will appear here automatically.", wedding: "Wedding", cancelled: "Cancelled",
	renew:     "Create a new link",
	linkHelp:  "Anyone with the link can see your calendar. If it has fallen into the wrong hands, create a new one.",
	renewHelp: "The old link will stop working, so you will need to add the calendar again.",

	systemsTitle: "My systems",
	systemsIntro: "Connect the software you work with, and it receives every change automatically.",
	needsYou:     "Needs attention", connected: "Connected",
	connectOne: "Connect a system", connect: "Connect", disconnect: "Disconnect", more: "More settings", settings: "Settings",
	disconnectHelp: "We will stop sending updates to this system, including any that have not been sent yet. Its settings will be deleted.",
	fields:         map[string][2]string{"url": {webhookAddress, "We send your updates to this address."}},
	secretFor:      "Secret key for %s",
	secretHelp:     "%s uses this key to recognize our messages. Create a key, and we will show you where to enter it. Your previous key keeps working in the meantime.",
	enterSecret:    "Copy this key now. It will not be shown again.", makeSecret: "Create a key",
	tryIt: "Test the connection", tryHelp: "Send %s a sample update.",
	fixIt:      "Please check that it is running and that the settings below are correct. We keep your updates in the meantime and will send them in order.",
	tryNowText: "Try again now", trying: "We are trying again now. Outstanding updates will be sent in order.",
	notReady:     "The setup is not complete yet. Please follow the steps on this page.",
	tookTest:     "It works: your system received the test.",
	checkAddress: "Please check that the address is correct and that the system is running.",
	keyMissing:   "It probably does not have the key yet. Create a key on this page and enter it there.",
	paused:       "Paused by your planner",
	unmappedText: "No updates are set up to be sent there. Please contact your planner.",
	refusedTest:  "Your system rejected the test (error %d).",
}

var german = texts{ //nolint:gosec // these are page texts, not credentials
	code: "de",
	skip: "Zum Inhalt springen", pages: "Seiten",
	opening: "Ihre Seite wird geöffnet", open: "Öffnen",
	ended:     "Bitte öffnen Sie die Seite erneut",
	comeAgain: "Ihre Sitzung ist abgelaufen oder der Link wurde bereits verwendet. Bitte rufen Sie die Seite erneut über die Website Ihres Hochzeitsplaners auf.",
	kept:      "Ihre Eingaben bleiben erhalten. Öffnen Sie einfach das Formular noch einmal.",
	broken:    "Das hat leider nicht geklappt", tryAgain: "Bitte versuchen Sie es gleich noch einmal. Es ist nichts verloren gegangen.",
	gone: "Seite nicht gefunden", goneText: "Der Eintrag wurde möglicherweise geändert oder gelöscht. Bitte wählen Sie eine Seite im Menü.",

	tooLong: "Ihre Eingabe ist zu lang", tooLongText: "Es wurde nichts gespeichert. Bitte gehen Sie zurück und kürzen Sie Ihre Eingabe.",
	limitReached: "Limit erreicht",
	setupLimit:   "Sie können keine weiteren Systeme oder Benachrichtigungen einrichten. Entfernen Sie einen Eintrag, den Sie nicht mehr benötigen, oder bitten Sie Ihren Hochzeitsplaner, das Limit zu erhöhen.",
	messageLimit: "Ihr Tageslimit für Nachrichten ist erreicht. Auch Codes und Tests zählen dazu. Über Absagen und Terminänderungen informieren wir Sie weiterhin. Bitte versuchen Sie es morgen noch einmal oder wenden Sie sich an Ihren Hochzeitsplaner.",
	backlogLimit: "Zu viele Ihrer Mitteilungen sind noch nicht zugestellt. Bitte prüfen Sie, ob Ihre Systeme laufen, und versuchen Sie es später noch einmal.",
	rateLimit:    "Sie haben in kurzer Zeit zu viele Tests oder Codes angefordert. Bitte versuchen Sie es in einer Stunde noch einmal.",
	withdrawn:    "Der Versand dieser Mitteilung an Sie ist nicht mehr eingerichtet.",
	queueFull:    "Es warteten bereits zu viele Mitteilungen auf Ihre Systeme. Bitte prüfen Sie, ob diese laufen, und senden Sie die Mitteilung dann erneut.",
	budgetSpent:  "Ihr Tageslimit für Nachrichten war erreicht. Ab dem Folgetag können Sie die Mitteilung erneut senden.",

	sentTitle: "Mitteilungen",
	did: map[string]string{
		"retried":      "Wird erneut gesendet.",
		"stuck":        "Nicht erneut gesendet: Entweder haben Sie bereits eine neuere Mitteilung erhalten oder Ihr System ist noch nicht empfangsbereit.",
		"code":         "Ihr Code ist unterwegs.",
		"saved":        "Gespeichert.",
		"held":         "Gespeichert. Mitteilungen, die bereits warten, kommen zur bisher geplanten Zeit. Um sie jetzt zu erhalten, wählen Sie „Sofort“ ohne Ruhezeit.",
		"confirmed":    "Bestätigt. Ab sofort benachrichtigen wir Sie unter dieser Adresse.",
		"removed":      "Entfernt. An diese Adresse senden wir keine Benachrichtigungen mehr.",
		"connected":    "Verbunden. Erzeugen Sie jetzt noch einen Schlüssel, falls unten angeboten, und senden Sie einen Test.",
		"disconnected": "Verbindung getrennt. Dieses System erhält keine Mitteilungen mehr.",
		"renewed":      "Hier ist Ihr neuer Kalenderlink. Der alte ist nicht mehr gültig.",
		"tested":       "Wir haben Ihnen eine Testnachricht gesendet.",
		"untested":     "Die Testnachricht konnte nicht gesendet werden. Bitte versuchen Sie es später noch einmal.",
	},
	topics: []topic{
		{adapter.TypeTimelineUpdated, "Ablauf geändert", "Die Trauung beginnt um 16 statt um 15 Uhr."},
		{adapter.TypeWeddingDateChanged, "Hochzeit verschoben", "Neuer Termin: 5. September statt 20. Juni."},
		{adapter.TypeWeddingCancelled, "Hochzeit abgesagt", "Amélie & Jonas haben ihre Hochzeit am 20. Juni abgesagt."},
		{adapter.TypeGuestCountChanged, "Gästezahl geändert", "Es kommen 118 statt 124 Gäste."},
		{adapter.TypeBookingConfirmed, "Buchung bestätigt", "Die Buchung für den 20. Juni ist bestätigt."},
		{adapter.TypeBookingUpdated, "Buchung geändert", "Die Buchung wurde bis Mitternacht verlängert."},
		{adapter.TypeBookingCancelled, "Buchung storniert", "Die Buchung für den 20. Juni wurde storniert."},
		{adapter.TypeCapacityChanged, "Kapazität der Location geändert", "Die Orangerie bietet Platz für 110 statt 140 Gäste."},
		{adapter.TypeSetupChanged, "Raumaufbau geändert", "Zwölf runde Tische, Tanzfläche am Osteingang."},
		{adapter.TypeClientMessage, "Neue Nachricht", "„Können wir die Gruppenfotos vor dem Sektempfang machen?“"},
	},
	outages:       map[string]string{event.OutageStarted: "Ihr System empfängt keine Mitteilungen", event.OutageEnded: "Ihr System funktioniert wieder"},
	somethingElse: "Sonstige Änderung", otherNews: "Sonstige Mitteilungen",
	sentIntro: "Alle Mitteilungen zu Ihren Hochzeiten, die neuesten zuerst.",
	sentNone:  "Noch keine Mitteilungen. Sobald wir Sie über eine Änderung bei einer Ihrer Hochzeiten informieren, sehen Sie das hier.",
	sentLess:  "Die vollständige Liste ist gerade nicht verfügbar. Sie sehen nur die Mitteilungen, die Sie noch nicht erreicht haben.",
	arrived:   "Zugestellt", together: "In Zusammenfassung enthalten", failed: "Nicht zugestellt", older: "Ältere Mitteilungen",
	waits: "Noch nicht gesendet", email: "E-Mail",
	retry: "Erneut senden", retryAll: "Alle %d erneut senden",
	refused:        "Ihr System hat die Mitteilung abgelehnt.",
	noAnswer:       "Ihr System hat nicht geantwortet.",
	unready:        "Ihr System war nicht vollständig eingerichtet.",
	lacking:        "In der Mitteilung fehlen Angaben, die Ihr System benötigt.",
	optedOut:       "Sie haben Nachrichten an diese Adresse abbestellt.",
	failing:        "%s empfängt zurzeit keine Mitteilungen",
	failingText:    "Ausstehende Mitteilungen: %d. Wir versuchen es weiter und senden sie der Reihe nach, sobald Ihr System wieder erreichbar ist. Bitte prüfen Sie, ob es läuft.",
	incomplete:     "%s ist noch nicht vollständig eingerichtet",
	incompleteText: "Bitte schließen Sie die Einrichtung unter „Systeme“ ab oder wenden Sie sich an Ihren Hochzeitsplaner. Danach können Sie nicht zugestellte Mitteilungen erneut senden.",
	heldUntil:      "Wird gesendet am", reminder: "Erinnerung",
	noFormat: "Kann keine Absagen empfangen. Bitte tragen Sie diese dort selbst ein.",

	nextTitle: "Ihre nächsten Hochzeiten", allWeddings: "Alle Hochzeiten anzeigen",
	nextNone: "Zurzeit steht keine Hochzeit an. Neue Hochzeiten erscheinen hier automatisch.",
	oneOpen:  "Bei einer Hochzeit fehlt noch Ihre Bestätigung.", severalOpen: "Bei %d Hochzeiten fehlt noch Ihre Bestätigung.",

	cannotReach:  "Wir erreichen Sie nicht unter %s",
	bounced:      "Unsere letzte Nachricht an diese Adresse war unzustellbar.",
	complained:   "Eine unserer E-Mails wurde als Spam gemeldet. Deshalb schreiben wir nicht mehr an diese Adresse.",
	sendStart:    "Um wieder SMS zu erhalten, antworten Sie bitte zuerst mit START auf unsere letzte Nachricht.",
	checkContact: "Benachrichtigungen prüfen", verify: "Erneut bestätigen",

	newCode: "Neuen Code senden", everything: "Alle Themen",
	noAccounts: "Benachrichtigungen lassen sich hier noch nicht einrichten. Bitte sagen Sie Ihrem Hochzeitsplaner, wie Sie am besten zu erreichen sind.",

	notifyTitle: "Benachrichtigungen",
	notifyIntro: "Wir benachrichtigen Sie, wenn sich bei einer Ihrer Hochzeiten etwas ändert.",
	notifyNone:  "Sie haben noch keine Benachrichtigungen eingerichtet.",
	add:         "Benachrichtigung einrichten", how: "Wie möchten Sie benachrichtigt werden?",
	address:     "E-Mail-Adresse oder Handynummer",
	addressHelp: "Handynummern bitte mit Ländervorwahl eingeben, z. B. +49.",
	sendCode:    "Code anfordern",
	enterCode:   "Code eingeben", codeSent: "Wir haben einen Code an %s gesendet. Er ist 15 Minuten gültig.",
	codeLabel: "Code", confirm: "Bestätigen", otherAddress: "Andere Adresse verwenden",
	news: "Worüber möchten Sie informiert werden?", when: "Wie oft?",
	atOnce: "Sofort", quarterly: "Als Zusammenfassung pro Hochzeit, höchstens alle 15 Minuten", daily: "Als tägliche Zusammenfassung pro Hochzeit",
	quietHours: "Ruhezeit: in diesem Zeitraum nicht benachrichtigen", from: "Von", until: "Bis",
	zone: "Zeitzone", zoneHelp: "Gilt für die Ruhezeit und für die Uhrzeiten in unseren Nachrichten.",
	urgent:     "Bei abgesagten oder verschobenen Hochzeiten immer sofort benachrichtigen",
	outageHelp: "Wir benachrichtigen Sie auch, wenn eines Ihrer Systeme eine Stunde lang nicht erreichbar ist, allerdings nicht während der Ruhezeit.",
	change:     "Bearbeiten", save: "Speichern", test: "Test senden", remove: "Entfernen", back: "Zurück",
	chooseContact:   "Bitte wählen Sie aus, wie Sie benachrichtigt werden möchten.",
	chooseNews:      "Bitte wählen Sie mindestens ein Thema aus.",
	wrongHours:      "Bitte prüfen Sie Ruhezeit und Zeitzone. Gültig sind Uhrzeiten wie 22:00 oder 07:00 und Zeitzonen wie Europe/Berlin.",
	wrongAddress:    "Bitte geben Sie genau eine gültige E-Mail-Adresse oder Handynummer ein. Handynummern müssen mit der Ländervorwahl beginnen, z. B. +49.",
	notSent:         "Der Code konnte nicht gesendet werden. Bitte prüfen Sie Ihre Eingabe (Handynummern mit Ländervorwahl, z. B. +49) oder wählen Sie einen anderen Kontaktweg.",
	tooMany:         "Sie haben in der letzten Stunde zu viele Codes angefordert. Bitte versuchen Sie es später noch einmal.",
	wrongCode:       "Der Code ist falsch oder abgelaufen. Bitte prüfen Sie ihn oder fordern Sie einen neuen an.",
	codeHelp:        "Geben Sie den Code auf der Seite ein, auf der Sie ihn angefordert haben. Falls Sie keinen Code angefordert haben, können Sie diese Nachricht ignorieren.",
	contactBroken:   "Diese Benachrichtigung funktioniert zurzeit nicht. Bitte wenden Sie sich an Ihren Hochzeitsplaner.",
	contactUnmapped: "An diese Adresse senden wir zurzeit keine Mitteilungen. Unter „Bearbeiten“ können Sie Themen auswählen.",
	removeHelp:      "Wir benachrichtigen Sie dann nicht mehr unter %s, auch nicht bei Absagen. Noch ausstehende Mitteilungen werden nicht gesendet.",
	kinds:           "Themen: %d", quietFrom: "Ruhezeit %s–%s Uhr",

	calendarTitle: "Kalender",
	calendarIntro: "Alle Ihre Hochzeiten in Ihrem gewohnten Kalender. Änderungen werden automatisch übernommen.",
	subscribe:     "Kalender abonnieren", calendarAddress: "Kalenderlink", copy: "Kopieren", copied: "Kopiert",
	inGoogle:  "Google Kalender: Klicken Sie neben „Weitere Kalender“ auf +, dann auf „Per URL“, und fügen Sie den Link ein.",
	inOutlook: "Outlook: Klicken Sie auf „Kalender hinzufügen“, dann auf „Aus dem Internet abonnieren“, und fügen Sie den Link ein.",
	weddings:  "Hochzeiten", noWeddings: "Noch keine Hochzeiten. Neue Hochzeiten erscheinen hier automatisch.", wedding: "Hochzeit", cancelled: "Abgesagt",
	renew:     "Neuen Link erzeugen",
	linkHelp:  "Wer den Link kennt, kann Ihren Kalender einsehen. Sollte er in falsche Hände geraten sein, erzeugen Sie einen neuen.",
	renewHelp: "Der alte Link wird dann ungültig und Sie müssen den Kalender neu abonnieren.",

	systemsTitle: "Systeme",
	systemsIntro: "Verbinden Sie Ihre Software, damit sie alle Änderungen automatisch erhält.",
	needsYou:     "Bitte prüfen", connected: "Verbunden",
	connectOne: "System verbinden", connect: "Verbinden", disconnect: "Verbindung trennen", more: "Weitere Einstellungen", settings: "Einstellungen",
	disconnectHelp: "Dieses System erhält dann keine Mitteilungen mehr, auch nicht die noch ausstehenden. Die Einstellungen werden gelöscht.",
	fields:         map[string][2]string{"url": {"Webhook-Adresse", "An diese Adresse senden wir Ihre Mitteilungen."}},
	secretFor:      "Geheimer Schlüssel für %s",
	secretHelp:     "An diesem Schlüssel erkennt %s, dass eine Nachricht von uns stammt. Nach dem Erzeugen zeigen wir Ihnen, wo Sie ihn eintragen. Der bisherige Schlüssel bleibt vorerst gültig.",
	enterSecret:    "Kopieren Sie den Schlüssel jetzt. Er wird nur einmal angezeigt.", makeSecret: "Schlüssel erzeugen",
	tryIt: "Verbindung testen", tryHelp: "Senden Sie eine Beispielmitteilung an %s.",
	fixIt:      "Bitte prüfen Sie, ob das System läuft und die Einstellungen unten stimmen. Wir bewahren Ihre Mitteilungen so lange auf und senden sie dann der Reihe nach.",
	tryNowText: "Jetzt erneut versuchen", trying: "Wir versuchen es jetzt erneut. Ausstehende Mitteilungen werden der Reihe nach gesendet.",
	notReady:     "Die Einrichtung ist noch nicht abgeschlossen. Bitte folgen Sie den Schritten auf dieser Seite.",
	tookTest:     "Die Verbindung funktioniert: Der Test ist angekommen.",
	checkAddress: "Bitte prüfen Sie, ob die Adresse stimmt und das System läuft.",
	keyMissing:   "Vermutlich kennt es den Schlüssel noch nicht. Erzeugen Sie auf dieser Seite einen Schlüssel und tragen Sie ihn dort ein.",
	paused:       "Von Ihrem Hochzeitsplaner pausiert",
	unmappedText: "Dafür ist kein Versand von Mitteilungen eingerichtet. Bitte wenden Sie sich an Ihren Hochzeitsplaner.",
	refusedTest:  "Ihr System hat den Test abgelehnt (Fehler %d).",
}
