package adapter

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// words holds the text of notices in one language: titles by event type, and labels by payload field. Types and
// fields without an entry are shown by their humanized names.
type words struct {
	code    string
	titles  map[string]string
	labels  map[string]string
	phrases map[string]string // by their English form; see say

	outageAdvice     string // what the recipient should do when their system is down
	schedule, notes  string
	wedding          string // the title of a calendar entry
	updates          string // a format string that takes the count
	severalWeddings  string
	before, more     string // label and format string of the line that replaces a digest's oldest entries
	was              string // a format string that takes the previous value
	yes, no          string
	colon            string
	weekdays, months []string // Sunday first
	date, dateTime   string   // templates with {weekday}, {day}, {month}, {year}, {time} and {offset}
	firstDay         string   // how the first day of a month is written, if not "1"
	zone             *time.Location
}

const nbsp = "\u00a0"

func english() *words {
	return &words{
		code: "en",
		titles: map[string]string{
			TypeTimelineUpdated:     "Timeline updated",
			TypeWeddingDateChanged:  "Wedding date changed",
			TypeWeddingCancelled:    "Wedding cancelled",
			TypeGuestCountChanged:   "Guest count changed",
			TypeBookingConfirmed:    "Booking confirmed",
			TypeBookingUpdated:      "Booking updated",
			TypeBookingCancelled:    "Booking cancelled",
			TypeCapacityChanged:     "Venue capacity changed",
			TypeAvailabilityChanged: "Venue availability changed",
			TypeSetupChanged:        "Venue set-up changed",
			TypeEventDetails:        "Event details",
			TypeClientMessage:       "Message about a wedding",
			TypeAddressCode:         "Your code",
			event.WeddingReminder:   "Reminder",
			event.BurnStarted:       "Error budget burns",
			event.BurnEnded:         "Error budget burns no more",
			event.OutageStarted:     "Your system takes no updates",
			event.OutageEnded:       "Your system works again",
		},
		labels: map[string]string{
			fieldCeremonyTime: "Ceremony", fieldEndTime: "Ends", fieldDate: "Date", fieldAvailable: "Available", fieldVenue: "Venue",
			fieldRoom: "Room", fieldCapacity: "Capacity", fieldGuestCount: "Guests", fieldLayout: "Layout", fieldSetupTime: "Set-up",
			fieldStatus: "Status", fieldReason: "Reason",
		},
		outageAdvice: "We keep trying, and send everything in order once it works. Please check that the system runs and is set up completely.",
		schedule:     "Schedule", notes: "Notes", wedding: "Wedding", updates: "%d updates", severalWeddings: "several weddings",
		before: "Before", more: "%d more", was: "(was %s)", yes: "yes", no: "no", colon: ": ",
		weekdays: []string{"Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"},
		months: []string{
			"January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November", "December",
		},
		date: "{weekday} {day} {month} {year}", dateTime: "{weekday} {day} {month} {year}, {time} (UTC{offset})",
	}
}

func french() *words {
	return &words{
		code: "fr",
		titles: map[string]string{
			TypeTimelineUpdated:     "Programme mis à jour",
			TypeWeddingDateChanged:  "Date du mariage modifiée",
			TypeWeddingCancelled:    "Mariage annulé",
			TypeGuestCountChanged:   "Nombre d’invités modifié",
			TypeBookingConfirmed:    "Réservation confirmée",
			TypeBookingUpdated:      "Réservation modifiée",
			TypeBookingCancelled:    "Réservation annulée",
			TypeCapacityChanged:     "Capacité du lieu modifiée",
			TypeAvailabilityChanged: "Disponibilité du lieu modifiée",
			TypeSetupChanged:        "Installation du lieu modifiée",
			TypeEventDetails:        "Détails de l’événement",
			TypeClientMessage:       "Message au sujet d’un mariage",
			TypeAddressCode:         "Votre code",
			event.WeddingReminder:   "Rappel",
			event.BurnStarted:       "Le budget d’erreurs s’épuise",
			event.BurnEnded:         "Le budget d’erreurs ne s’épuise plus",
			event.OutageStarted:     "Votre système n’accepte plus les mises à jour",
			event.OutageEnded:       "Votre système fonctionne à nouveau",
		},
		labels: map[string]string{
			fieldCeremonyTime: "Cérémonie", fieldEndTime: "Fin", fieldDate: "Date", fieldAvailable: "Disponible", fieldVenue: "Lieu",
			fieldRoom: "Salle", fieldCapacity: "Capacité", fieldGuestCount: "Invités", fieldLayout: "Disposition", fieldSetupTime: "Installation",
			fieldStatus: "Statut", fieldReason: "Motif", fieldEffectiveFrom: "À partir du", fieldText: "Texte", fieldWeddingDate: "Date du mariage",
			fieldFrom: "De", fieldSince: "Depuis", fieldWaiting: "En attente",
		},
		outageAdvice: "Nous réessayons et enverrons tout dans l’ordre dès qu’il fonctionnera. Veuillez vérifier qu’il est en marche et entièrement configuré.",
		schedule:     "Programme", notes: "Remarques", wedding: "Mariage", updates: "%d mises à jour", severalWeddings: "plusieurs mariages",
		before: "Avant", more: "%d autres", was: "(avant" + nbsp + ": %s)", yes: "oui", no: "non", colon: nbsp + ": ",
		weekdays: []string{"dimanche", "lundi", "mardi", "mercredi", "jeudi", "vendredi", "samedi"},
		months: []string{
			"janvier", "février", "mars", "avril", "mai", "juin", "juillet", "août", "septembre", "octobre", "novembre", "décembre",
		},
		date: "{weekday} {day} {month} {year}", dateTime: "{weekday} {day} {month} {year} à {time} (UTC{offset})", firstDay: "1er",
	}
}

func german() *words {
	return &words{
		code: "de",
		titles: map[string]string{
			TypeTimelineUpdated:     "Ablauf geändert",
			TypeWeddingDateChanged:  "Hochzeitstermin geändert",
			TypeWeddingCancelled:    "Hochzeit abgesagt",
			TypeGuestCountChanged:   "Gästezahl geändert",
			TypeBookingConfirmed:    "Buchung bestätigt",
			TypeBookingUpdated:      "Buchung geändert",
			TypeBookingCancelled:    "Buchung storniert",
			TypeCapacityChanged:     "Kapazität der Location geändert",
			TypeAvailabilityChanged: "Verfügbarkeit der Location geändert",
			TypeSetupChanged:        "Aufbau der Location geändert",
			TypeEventDetails:        "Einzelheiten der Veranstaltung",
			TypeClientMessage:       "Nachricht zu einer Hochzeit",
			TypeAddressCode:         "Ihr Code",
			event.WeddingReminder:   "Erinnerung",
			event.BurnStarted:       "Fehlerbudget wird aufgebraucht",
			event.BurnEnded:         "Fehlerbudget wird nicht mehr aufgebraucht",
			event.OutageStarted:     "Ihr System nimmt nichts mehr an",
			event.OutageEnded:       "Ihr System funktioniert wieder",
		},
		labels: map[string]string{
			fieldCeremonyTime: "Trauung", fieldEndTime: "Ende", fieldDate: "Datum", fieldAvailable: "Verfügbar", fieldVenue: "Ort",
			fieldRoom: "Raum", fieldCapacity: "Kapazität", fieldGuestCount: "Gäste", fieldLayout: "Bestuhlung", fieldSetupTime: "Aufbau",
			fieldStatus: "Status", fieldReason: "Grund", fieldEffectiveFrom: "Gültig ab", fieldText: "Text", fieldWeddingDate: "Hochzeitstermin",
			fieldFrom: "Von", fieldSince: "Seit", fieldWaiting: "Es warten",
		},
		outageAdvice: "Wir versuchen es weiter und senden alles der Reihe nach, sobald es geht. Bitte prüfen Sie, ob das System läuft und fertig eingerichtet ist.",
		schedule:     "Ablauf", notes: "Anmerkungen", wedding: "Hochzeit", updates: "%d Änderungen", severalWeddings: "mehrere Hochzeiten",
		before: "Davor", more: "%d weitere", was: "(bisher: %s)", yes: "ja", no: "nein", colon: ": ",
		weekdays: []string{"Sonntag", "Montag", "Dienstag", "Mittwoch", "Donnerstag", "Freitag", "Samstag"},
		months: []string{
			"Januar", "Februar", "März", "April", "Mai", "Juni", "Juli", "August", "September", "Oktober", "November", "Dezember",
		},
		date: "{weekday}, {day}. {month} {year}", dateTime: "{weekday}, {day}. {month} {year}, {time}" + nbsp + "Uhr (UTC{offset})",
	}
}

func spanish() *words {
	return &words{
		code: "es",
		titles: map[string]string{
			TypeTimelineUpdated:     "Programa actualizado",
			TypeWeddingDateChanged:  "Fecha de la boda cambiada",
			TypeWeddingCancelled:    "Boda cancelada",
			TypeGuestCountChanged:   "Número de invitados cambiado",
			TypeBookingConfirmed:    "Reserva confirmada",
			TypeBookingUpdated:      "Reserva modificada",
			TypeBookingCancelled:    "Reserva cancelada",
			TypeCapacityChanged:     "Aforo del lugar cambiado",
			TypeAvailabilityChanged: "Disponibilidad del lugar cambiada",
			TypeSetupChanged:        "Montaje del lugar cambiado",
			TypeEventDetails:        "Detalles del evento",
			TypeClientMessage:       "Mensaje sobre una boda",
			TypeAddressCode:         "Su código",
			event.WeddingReminder:   "Recordatorio",
			event.BurnStarted:       "El presupuesto de errores se agota",
			event.BurnEnded:         "El presupuesto de errores ya no se agota",
			event.OutageStarted:     "Su sistema no acepta novedades",
			event.OutageEnded:       "Su sistema vuelve a funcionar",
		},
		labels: map[string]string{
			fieldCeremonyTime: "Ceremonia", fieldEndTime: "Fin", fieldDate: "Fecha", fieldAvailable: "Disponible", fieldVenue: "Lugar",
			fieldRoom: "Sala", fieldCapacity: "Aforo", fieldGuestCount: "Invitados", fieldLayout: "Distribución", fieldSetupTime: "Montaje",
			fieldStatus: "Estado", fieldReason: "Motivo", fieldEffectiveFrom: "A partir del", fieldText: "Texto", fieldWeddingDate: "Fecha de la boda",
			fieldFrom: "De", fieldSince: "Desde", fieldWaiting: "En espera",
		},
		outageAdvice: "Seguimos intentándolo y lo enviaremos todo en orden cuando funcione. Compruebe que está en marcha y configurado por completo.",
		schedule:     "Programa", notes: "Notas", wedding: "Boda", updates: "%d novedades", severalWeddings: "varias bodas",
		before: "Antes", more: "%d más", was: "(antes: %s)", yes: "sí", no: "no", colon: ": ",
		weekdays: []string{"domingo", "lunes", "martes", "miércoles", "jueves", "viernes", "sábado"},
		months: []string{
			"enero", "febrero", "marzo", "abril", "mayo", "junio", "julio", "agosto", "septiembre", "octubre", "noviembre", "diciembre",
		},
		date: "{weekday}, {day} de {month} de {year}", dateTime: "{weekday}, {day} de {month} de {year}, {time} (UTC{offset})",
	}
}

func italian() *words {
	return &words{
		code: "it",
		titles: map[string]string{
			TypeTimelineUpdated:     "Programma aggiornato",
			TypeWeddingDateChanged:  "Data del matrimonio cambiata",
			TypeWeddingCancelled:    "Matrimonio annullato",
			TypeGuestCountChanged:   "Numero degli invitati cambiato",
			TypeBookingConfirmed:    "Prenotazione confermata",
			TypeBookingUpdated:      "Prenotazione modificata",
			TypeBookingCancelled:    "Prenotazione annullata",
			TypeCapacityChanged:     "Capienza della location cambiata",
			TypeAvailabilityChanged: "Disponibilità della location cambiata",
			TypeSetupChanged:        "Allestimento della location cambiato",
			TypeEventDetails:        "Dettagli dell’evento",
			TypeClientMessage:       "Messaggio su un matrimonio",
			TypeAddressCode:         "Il suo codice",
			event.WeddingReminder:   "Promemoria",
			event.BurnStarted:       "Il budget di errori si esaurisce",
			event.BurnEnded:         "Il budget di errori non si esaurisce più",
			event.OutageStarted:     "Il suo sistema non accetta aggiornamenti",
			event.OutageEnded:       "Il suo sistema funziona di nuovo",
		},
		labels: map[string]string{
			fieldCeremonyTime: "Cerimonia", fieldEndTime: "Fine", fieldDate: "Data", fieldAvailable: "Disponibile", fieldVenue: "Luogo",
			fieldRoom: "Sala", fieldCapacity: "Capienza", fieldGuestCount: "Invitati", fieldLayout: "Disposizione", fieldSetupTime: "Allestimento",
			fieldStatus: "Stato", fieldReason: "Motivo", fieldEffectiveFrom: "A partire dal", fieldText: "Testo", fieldWeddingDate: "Data del matrimonio",
			fieldFrom: "Da", fieldSince: "Da", fieldWaiting: "In attesa",
		},
		outageAdvice: "Continuiamo a provare e invieremo tutto in ordine appena funzionerà. Verifichi che sia attivo e impostato del tutto.",
		schedule:     "Programma", notes: "Note", wedding: "Matrimonio", updates: "%d aggiornamenti", severalWeddings: "più matrimoni",
		before: "Prima", more: "altri %d", was: "(prima: %s)", yes: "sì", no: "no", colon: ": ",
		weekdays: []string{"domenica", "lunedì", "martedì", "mercoledì", "giovedì", "venerdì", "sabato"},
		months: []string{
			"gennaio", "febbraio", "marzo", "aprile", "maggio", "giugno", "luglio", "agosto", "settembre", "ottobre", "novembre", "dicembre",
		},
		date: "{weekday} {day} {month} {year}", dateTime: "{weekday} {day} {month} {year}, {time} (UTC{offset})", firstDay: "1º",
	}
}

// value formats a payload value for display. It localizes booleans, dates and times, and puts other values on
// one line.
func (w *words) value(s string) string {
	switch s {
	case "true":
		return w.yes
	case "false":
		return w.no
	}
	if len(s) < len("2006-01-02") || s[4] != '-' || s[7] != '-' {
		return oneLine(s)
	}
	m, err := event.ReadMoment(s)
	if err != nil {
		return oneLine(s)
	}
	if w.zone != nil && isUTC(m) { // other times already have a local offset
		m.Time = m.In(w.zone)
	}
	if m.AllDay {
		return w.format(w.date, m)
	}
	return w.format(w.dateTime, m)
}

// isUTC reports whether a time was given in UTC, which some libraries write as Z and others as +00:00.
func isUTC(m event.Moment) bool {
	_, offset := m.Zone()
	return offset == 0 && !m.AllDay
}

// format fills in a template for a date.
func (w *words) format(form string, m event.Moment) string {
	day := m.Format("2")
	if m.Day() == 1 && w.firstDay != "" {
		day = w.firstDay
	}
	return strings.NewReplacer(
		"{weekday}", w.weekdays[m.Weekday()], "{day}", day, "{month}", w.months[m.Month()-1], "{year}", m.Format("2006"),
		"{time}", m.Format("15:04"), "{offset}", m.Format("-07:00"),
	).Replace(form)
}

// instead appends the previous value, if there is one.
func (w *words) instead(value, before string) string {
	if before == "" {
		return value
	}
	return value + " " + strings.Replace(w.was, "%s", before, 1)
}

// count returns a phrase such as "3 more".
func (w *words) count(n int) string {
	if n == 1 {
		return w.say("1 more")
	}
	return fmt.Sprintf(w.more, n)
}

// title returns the heading for an event type.
func (w *words) title(eventType string) string {
	return cmp.Or(w.titles[eventType], humanize(eventType))
}

// label returns the label for a payload field.
func (w *words) label(field string) string { return cmp.Or(w.labels[field], humanize(field)) }

// languageField returns the language setting of vendors that send notices to people.
func languageField() Field {
	return Field{Name: "language", Label: "Language", Default: "en", Help: "the language of the messages: en, fr, de, es or it"}
}

// timeZoneField returns the time_zone setting of vendors that send notices to people.
func timeZoneField() Field {
	return Field{Name: "time_zone", Label: "Time zone", Default: "UTC", Example: "Europe/Paris", Help: "the recipients' time zone; times given in UTC are shown in this zone"}
}

// plannerField returns the setting for the name that messages are sent in.
func plannerField(help string) Field {
	return Field{Name: "planner", Label: "Planner's name", Example: "Lindenhof Weddings", Help: help}
}

func readPlanner(f *form) string {
	return oneLine(f.matching("planner", `^.{1,60}$`, "a name of at most 60 characters"))
}

// noticeBuilders holds one noticeBuilder per language code.
type noticeBuilders map[string]*noticeBuilder

func newNoticeBuilders() noticeBuilders {
	all := noticeBuilders{}
	for _, w := range []*words{english(), french(), german(), spanish(), italian()} {
		w.phrases = phrasesIn(w.code)
		all[w.code] = newNoticeBuilder(w)
	}
	return all
}

// fromSettings returns the builder for the language and time_zone settings.
func (t noticeBuilders) fromSettings(f *form) *noticeBuilder {
	return t.in(f.oneOf("language", "en", "fr", "de", "es", "it")).at(f.timeZone("time_zone"))
}

// in returns the builder for a language such as fr or fr_CA, falling back to English.
func (t noticeBuilders) in(language string) *noticeBuilder {
	code, _, _ := strings.Cut(language, "_")
	if own := t[code]; own != nil {
		return own
	}
	return t["en"]
}

// at returns a copy of the builder that shows times in zone.
func (t *noticeBuilder) at(zone *time.Location) *noticeBuilder {
	own, words := *t, *t.words
	words.zone, own.words = zone, &words
	return &own
}
