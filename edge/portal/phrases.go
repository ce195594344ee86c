package portal

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/language"
)

// lang is the code of one of the languages of the messages. The confirmation page has all five, and the portal shows
// weddings with the same phrases.
type lang string

// translated lists the languages in the order of the columns of phrases.
var translated = []lang{"fr", "de", "es", "it"}

// langOf returns the language of a tag such as de-AT or fr_CA, or "" if there are no phrases for it.
func langOf(tag string) lang {
	code, _, _ := strings.Cut(strings.ReplaceAll(strings.ToLower(tag), "_", "-"), "-")
	if l := lang(code); l == "en" || slices.Contains(translated, l) {
		return l
	}
	return ""
}

// langFor returns the language that a browser prefers.
func langFor(r *http.Request) lang {
	tags, _, _ := language.ParseAcceptLanguage(r.Header.Get("Accept-Language")) // a malformed header gets English
	for _, tag := range tags {
		if l := langOf(tag.String()); l != "" {
			return l
		}
	}
	return "en"
}

// say translates an English phrase and formats it.
func (l lang) say(phrase string, args ...any) string {
	if row, ok := phrases[phrase]; ok && slices.Contains(translated, l) {
		phrase = strings.ReplaceAll(row[slices.Index(translated, l)], "~", "\u00a0")
	}
	return fmt.Sprintf(phrase, args...)
}

// The phrases that are lists, separated by spaces.
const (
	weekdays = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday"
	months   = "January February March April May June July August September October November December"
)

// phrases holds the French, German, Spanish and Italian form of each English phrase. A tilde is a non-breaking space.
var phrases = map[string][4]string{
	weekdays: {
		"dimanche lundi mardi mercredi jeudi vendredi samedi", "Sonntag Montag Dienstag Mittwoch Donnerstag Freitag Samstag",
		"domingo lunes martes miércoles jueves viernes sábado", "domenica lunedì martedì mercoledì giovedì venerdì sabato",
	},
	months: {
		"janvier février mars avril mai juin juillet août septembre octobre novembre décembre",
		"Januar Februar März April Mai Juni Juli August September Oktober November Dezember",
		"enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
		"gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre novembre dicembre",
	},
	"%s %s %s %d": {"%s %s %s %d", "%s, %s.~%s %d", "%s, %s de %s de %d", "%s %s %s %d"}, // weekday, day, month, year
	"1":           {"1er", "1", "1", "1º"},                                               // the first day of a month
	"%s:%s":       {"%sh%s", "%s:%s~Uhr", "%s:%s", "%s:%s"},
	"%s, %s":      {"%s à %s", "%s, %s", "%s, %s", "%s alle %s"}, // date, time
	"Today":       {"Aujourd’hui", "Heute", "Hoy", "Oggi"},
	"Tomorrow":    {"Demain", "Morgen", "Mañana", "Domani"},

	"Wedding":      {"Mariage", "Hochzeit", "Boda", "Matrimonio"},
	"Date":         {"Date", "Termin", "Fecha", "Data"},
	"Ceremony":     {"Cérémonie", "Trauung", "Ceremonia", "Cerimonia"},
	"Ends":         {"Fin", "Ende", "Fin", "Fine"},
	"Venue":        {"Lieu", "Ort", "Lugar", "Luogo"},
	"Room":         {"Salle", "Raum", "Sala", "Sala"},
	"Guests":       {"Invités", "Gäste", "Invitados", "Invitati"},
	"Schedule":     {"Programme", "Ablauf", "Programa", "Programma"},
	"Your booking": {"Votre réservation", "Ihre Buchung", "Su reserva", "La sua prenotazione"},
	"Updated":      {"Mis à jour", "Geändert", "Actualizado", "Aggiornato"},
	"Called off":   {"Annulé", "Abgesagt", "Cancelada", "Annullato"}, // a wedding
	"Back on":      {"Finalement maintenu", "Findet doch statt", "Vuelve a estar en pie", "Di nuovo confermato"},
	"Cancelled":    {"Annulée", "Storniert", "Cancelada", "Annullata"}, // a booking
	"Confirmed":    {"Confirmée", "Bestätigt", "Confirmada", "Confermata"},
	"was":          {"avant", "bisher", "antes", "prima"},
	"now":          {"désormais", "jetzt", "ahora", "ora"},

	"Please confirm":     {"Merci de confirmer", "Bitte bestätigen", "Confirme, por favor", "Confermi, per favore"},
	"What has changed":   {"Ce qui a changé", "Das hat sich geändert", "Qué ha cambiado", "Che cosa è cambiato"},
	"Current details":    {"Informations à jour", "Aktueller Stand", "Datos actuales", "Dettagli aggiornati"},
	"Got it":             {"Bien noté", "Verstanden", "Entendido", "Ricevuto"},
	"I can’t make it":    {"Je ne peux pas venir", "Ich kann nicht", "No puedo asistir", "Non posso esserci"},
	"Add a comment":      {"Ajouter un commentaire", "Kommentar hinzufügen", "Añadir un comentario", "Aggiungi un commento"},
	"Your comment":       {"Votre commentaire", "Ihr Kommentar", "Su comentario", "Il suo commento"},
	"Change your answer": {"Modifier votre réponse", "Antwort ändern", "Cambiar la respuesta", "Modifica la risposta"},

	"This wedding has been cancelled.": {"Ce mariage est annulé.", "Diese Hochzeit wurde abgesagt.", "Esta boda se ha cancelado.", "Questo matrimonio è stato annullato."},
	"Your booking has been cancelled.": {"Votre réservation est annulée.", "Ihre Buchung wurde storniert.", "Se ha cancelado su reserva.", "La sua prenotazione è stata annullata."},
	"Thank you, you have confirmed.":   {"Merci, c’est confirmé.", "Vielen Dank, Sie haben bestätigt.", "Gracias, ya está confirmado.", "Grazie, abbiamo la sua conferma."},
	"We will let you know if anything changes.": {
		"Nous vous préviendrons en cas de changement.", "Wir melden uns, falls sich etwas ändert.", "Le avisaremos si hay algún cambio.", "La avviseremo se cambia qualcosa.",
	},
	"You have told us that you can’t make it.": {
		"Vous avez indiqué ne pas pouvoir venir.", "Sie haben uns mitgeteilt, dass Sie nicht können.", "Nos ha indicado que no puede asistir.", "Ci ha comunicato che non può esserci.",
	},
	"Thank you for letting us know.": {"Merci de nous avoir prévenus.", "Danke, dass Sie Bescheid gegeben haben.", "Gracias por avisarnos.", "Grazie per averci avvisato."},
	"The couple and the other suppliers do not see your answer.": {
		"Ni les mariés ni les autres prestataires ne voient votre réponse.", "Das Paar und die anderen Dienstleister sehen Ihre Antwort nicht.",
		"Ni la pareja ni los demás proveedores ven su respuesta.", "Gli sposi e gli altri fornitori non vedono la sua risposta.",
	},
	"The date of this wedding has passed. There is nothing left to confirm.": {
		"La date de ce mariage est passée. Il n’y a plus rien à confirmer.", "Der Termin dieser Hochzeit ist vorbei. Sie müssen nichts mehr bestätigen.",
		"La fecha de esta boda ya ha pasado. No queda nada por confirmar.", "La data di questo matrimonio è passata. Non c’è più nulla da confermare.",
	},
	"Something changed while this page was open. Please check the new details and answer again.": {
		"Des informations ont changé entre-temps. Merci de les vérifier et de répondre à nouveau.",
		"Inzwischen hat sich etwas geändert. Bitte prüfen Sie die neuen Angaben und antworten Sie noch einmal.",
		"Algo ha cambiado mientras tanto. Revise los nuevos datos y responda de nuevo.",
		"Nel frattempo è cambiato qualcosa. Controlli i nuovi dettagli e risponda di nuovo.",
	},
	"Your answer was not saved. Please shorten your comment to %d characters.": {
		"Votre réponse n’a pas été enregistrée. Merci de limiter votre commentaire à %d~caractères.",
		"Ihre Antwort wurde nicht gespeichert. Bitte kürzen Sie Ihren Kommentar auf %d~Zeichen.",
		"No se ha guardado su respuesta. Acorte el comentario a %d~caracteres.",
		"La risposta non è stata salvata. Riduca il commento a %d~caratteri.",
	},
	"Your answer was not saved. Please try again.": {
		"Votre réponse n’a pas été enregistrée. Merci de réessayer.", "Ihre Antwort wurde nicht gespeichert. Bitte versuchen Sie es noch einmal.",
		"No se ha guardado su respuesta. Inténtelo de nuevo.", "La risposta non è stata salvata. Riprovi, per favore.",
	},

	"This link does not work": {"Ce lien ne fonctionne pas", "Dieser Link funktioniert nicht", "Este enlace no funciona", "Questo link non funziona"},
	"It may be incomplete or no longer valid. Please use the link in the latest message, or contact the wedding planner.": {
		"Il est peut-être incomplet ou n’est plus valable. Utilisez le lien du dernier message ou contactez le wedding planner.",
		"Vielleicht ist er unvollständig oder nicht mehr gültig. Bitte nutzen Sie den Link aus der neuesten Nachricht oder wenden Sie sich an den Hochzeitsplaner.",
		"Puede que esté incompleto o que haya caducado. Use el enlace del último mensaje o contacte con quien organiza la boda.",
		"Potrebbe essere incompleto o non più valido. Usi il link dell’ultimo messaggio o contatti il wedding planner.",
	},
	"Something went wrong": {"Une erreur s’est produite", "Das hat leider nicht geklappt", "Algo ha salido mal", "Qualcosa è andato storto"},
	"Please try again in a minute.": {
		"Merci de réessayer dans une minute.", "Bitte versuchen Sie es in einer Minute noch einmal.", "Inténtelo de nuevo dentro de un minuto.", "Riprovi tra un minuto.",
	},

	"Unsubscribe":           {"Se désabonner", "Abbestellen", "Darse de baja", "Annulla l’iscrizione"},
	"Stop these emails?":    {"Ne plus recevoir ces e-mails~?", "E-Mails abbestellen?", "¿Dejar de recibir estos correos?", "Non vuole più ricevere queste e-mail?"},
	"You have unsubscribed": {"Désabonnement confirmé", "Sie haben die E-Mails abbestellt", "Se ha dado de baja", "Iscrizione annullata"},
	"Receive emails again":  {"Recevoir à nouveau les e-mails", "E-Mails wieder erhalten", "Volver a recibir los correos", "Ricevi di nuovo le e-mail"},
	"You will receive our emails again.": {
		"Vous recevrez à nouveau nos e-mails.", "Sie erhalten unsere E-Mails wieder.", "Volverá a recibir nuestros correos.", "Riceverà di nuovo le nostre e-mail.",
	},
	"We will send no more emails to %s about any wedding, not even if one is moved or cancelled.": {
		"Nous n’enverrons plus d’e-mails à %s, pour aucun mariage, même en cas de report ou d’annulation.",
		"Wir senden zu keiner Hochzeit mehr E-Mails an %s, auch nicht bei einer Verschiebung oder Absage.",
		"No enviaremos más correos a %s sobre ninguna boda, ni siquiera si se aplaza o se cancela.",
		"Non invieremo più e-mail a %s per nessun matrimonio, nemmeno in caso di rinvio o annullamento.",
	},
	"We do not send you any emails about this wedding.": {
		"Nous ne vous envoyons aucun e-mail au sujet de ce mariage.", "Zu dieser Hochzeit senden wir Ihnen keine E-Mails.",
		"No le enviamos ningún correo sobre esta boda.", "Non le inviamo e-mail su questo matrimonio.",
	},
}
