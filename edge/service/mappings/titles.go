package mappings

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/present"
)

// Generated ids mean nothing to people, so pages show a name or a description instead.

// CategoryWords returns the display name of a category.
func CategoryWords(c event.Category) string {
	systems := map[event.Category]string{event.PhotographyCRM: "photography CRMs", event.VenueManagement: "venue systems"}
	return cmp.Or(contract.ReachOf(c).Name, systems[c], strings.ReplaceAll(string(c), "-", " "))
}

// ParticipantsWords returns the display name of a target for the participants with some roles, or for all of them.
func ParticipantsWords(roles []string) string {
	if len(roles) == 0 {
		return "the wedding's participants"
	}
	return "the wedding's participants (" + strings.Join(roles, ", ") + ")"
}

// eventTypeNouns has a plural noun for each event type, for use in mapping titles.
var eventTypeNouns = map[string]string{
	event.TypeTimelineUpdated: "timeline changes", event.TypeWeddingDateChanged: "new wedding dates", event.TypeWeddingCancelled: "cancelled weddings",
	event.TypeGuestCountChanged: "guest counts", event.TypeBookingConfirmed: "new bookings", event.TypeBookingUpdated: "changed bookings",
	event.TypeBookingCancelled: "cancelled bookings", event.TypeCapacityChanged: "venue capacities", event.TypeAvailabilityChanged: "venue availability",
	event.TypeSetupChanged: "room set-ups", event.TypeEventDetails: "event details", event.TypeClientMessage: "clients' messages",
	event.TypeDeliveryStatus: "delivery reports", event.TypeMessageReceived: "replies", event.TypeReactionReceived: "reactions",
	event.TypeMessageEdited: "edited replies", event.TypeMessageDeleted: "deleted replies",
	event.BurnStarted: alertNews, event.BurnEnded: alertNews, event.HealthChanged: alertNews, event.DeliveriesFailed: alertNews,
	event.IncidentStarted: alertNews, event.IncidentEnded: alertNews, event.OutageStarted: alertNews, event.OutageEnded: alertNews, event.WeddingErased: "erased weddings",
	event.ParticipantChanged: "suppliers' answers",
}

const alertNews = "alerts"

// mappingTitle returns a mapping's name, or a description such as "Timeline changes to Studio Cloud and Slack".
func (svc *Service) mappingTitle(m *event.Mapping) string {
	if m.Name != "" {
		return m.Name
	}
	var news []string
	for _, name := range m.Types {
		kind := eventTypeNouns[name]
		if kind == "" {
			t, _ := svc.cfg.EventTypes.Get(name) // an unknown type gets a title based on its name
			kind = "“" + cmp.Or(t.Title, eventtypes.TitleOf(name)) + "”"
		}
		news = append(news, kind)
	}
	switch {
	case len(news) > 0:
	case event.CheckNotSystem(m.Pattern) != nil:
		news = []string{"all " + alertNews}
	default:
		news = []string{"all events"}
	}
	text := inWords(news) + " to " + inWords(lists.Map(m.Targets, svc.targetTitle))
	if m.When != "" {
		text += ", on a condition"
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}

// targetTitle returns a target's display name.
func (svc *Service) targetTitle(t event.Target) string {
	if t.Participants {
		return ParticipantsWords(t.Roles)
	}
	if t.Category != "" {
		return CategoryWords(t.Category)
	}
	if e, there := svc.cfg.Registry.Lookup(t.Integration); there {
		return present.IntegrationTitle(&e.Integration, svc.cfg.Contacts.NameOf(e.Integration.Owner))
	}
	if strings.HasPrefix(t.Integration, registry.GeneratedPrefix) {
		return "a deleted integration"
	}
	return t.Integration // it may be created later
}

// itemsInTitle is the most items that inWords lists. It summarizes longer lists with a count.
const itemsInTitle = 3

// inWords joins the distinct items as "a, b and c".
func inWords(all []string) string {
	some := lists.Distinct(all)
	if len(some) > itemsInTitle {
		some = append(some[:itemsInTitle-1:itemsInTitle-1], strconv.Itoa(len(some)-itemsInTitle+1)+" more")
	}
	last := len(some) - 1
	if last < 1 {
		return strings.Join(some, "")
	}
	return strings.Join(some[:last], ", ") + " and " + some[last]
}
