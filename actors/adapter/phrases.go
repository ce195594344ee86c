package adapter

import (
	"fmt"
	"strings"
)

// say translates an English phrase and formats it.
func (w *words) say(phrase string, args ...any) string {
	if own, ok := w.phrases[phrase]; ok {
		phrase = own
	}
	return fmt.Sprintf(phrase, args...)
}

// phrasesIn returns the translations into one language.
func phrasesIn(code string) map[string]string {
	column, translated := map[string]int{"fr": 0, "de": 1, "es": 2, "it": 3}[code]
	all := map[string]string{}
	for _, table := range []map[string][4]string{changePhrases(), requestPhrases(), plannerPhrases()} {
		for phrase, row := range table {
			if all[phrase] = phrase; translated {
				all[phrase] = strings.ReplaceAll(row[column], "~", nbsp)
			}
		}
	}
	return all
}

// In the following tables, each English phrase has its French, German, Spanish and Italian form. A tilde stands for a
// non-breaking space.

func changePhrases() map[string][4]string {
	return map[string][4]string{
		"today":                   {"aujourd’hui", "heute", "hoy", "oggi"},
		"tomorrow":                {"demain", "morgen", "mañana", "domani"},
		"{weekday} {day} {month}": {"{weekday} {day} {month}", "{weekday}, {day}. {month}", "{weekday} {day} de {month}", "{weekday} {day} {month}"},
		"%s:%s":                   {"%sh%s", "%s:%s~Uhr", "%s:%s", "%s:%s"},
		"%s, %s":                  {"%s à %s", "%s, %s", "%s a las %s", "%s alle %s"},

		"ceremony at %s":    {"cérémonie à %s", "Trauung um %s", "ceremonia a las %s", "cerimonia alle %s"},
		"ceremony now %s":   {"la cérémonie passe à %s", "Trauung jetzt um %s", "la ceremonia pasa a las %s", "cerimonia spostata alle %s"},
		"new date":          {"nouvelle date", "neuer Termin", "nueva fecha", "nuova data"},
		"now ends at %s":    {"fin désormais à %s", "Ende jetzt um %s", "ahora termina a las %s", "ora finisce alle %s"},
		"now ends on %s":    {"fin désormais le %s", "Ende jetzt am %s", "ahora termina el %s", "ora finisce %s"},
		"venue now %s":      {"nouveau lieu, %s", "neuer Ort ist %s", "el nuevo lugar es %s", "il nuovo luogo è %s"},
		"room now %s":       {"nouvelle salle, %s", "neuer Raum ist %s", "la nueva sala es %s", "la nuova sala è %s"},
		"now %s guests":     {"désormais %s invités", "jetzt %s Gäste", "ahora son %s invitados", "ora %s invitati"},
		"capacity now %s":   {"la capacité passe à %s", "jetzt Platz für %s", "el aforo pasa a %s", "la capienza passa a %s"},
		"set-up now %s":     {"nouvel horaire d’installation, %s", "Aufbau jetzt %s", "nuevo horario de montaje, %s", "nuovo orario di allestimento, %s"},
		"layout now %s":     {"nouvelle disposition, %s", "Bestuhlung jetzt %s", "nueva distribución, %s", "nuova disposizione, %s"},
		"new schedule":      {"nouveau programme", "neuer Ablauf", "nuevo programa", "nuovo programma"},
		"wedding cancelled": {"mariage annulé", "Hochzeit abgesagt", "boda cancelada", "matrimonio annullato"},
		"booking confirmed": {"réservation confirmée", "Buchung bestätigt", "reserva confirmada", "prenotazione confermata"},

		"your booking is cancelled":      {"votre réservation est annulée", "Ihre Buchung wurde storniert", "se ha cancelado su reserva", "la sua prenotazione è annullata"},
		"a booking is cancelled":         {"une réservation est annulée", "eine Buchung wurde storniert", "se ha cancelado una reserva", "una prenotazione è annullata"},
		"the wedding is back on":         {"le mariage aura finalement lieu", "die Hochzeit findet doch statt", "la boda vuelve a estar en pie", "il matrimonio è di nuovo confermato"},
		"the wedding takes place":        {"jour du mariage", "Tag der Hochzeit", "día de la boda", "giorno del matrimonio"},
		"nothing has changed in the end": {"finalement, rien ne change", "es bleibt doch alles wie geplant", "al final no cambia nada", "alla fine non cambia nulla"},
		"%s and 1 more change":           {"%s et 1 autre changement", "%s und 1 weitere Änderung", "%s y 1 cambio más", "%s e 1 altra modifica"},
		"%s and %d more changes":         {"%s et %d autres changements", "%s und %d weitere Änderungen", "%s y %d cambios más", "%s e altre %d modifiche"},
		"1 more":                         {"1 autre", "1 weitere", "1 más", "1 altro"},
		"Changed by %s":                  {"Modifié par %s", "Geändert von %s", "Modificado por %s", "Modificato da %s"}, //nolint:misspell // Italian
	}
}

func requestPhrases() map[string][4]string {
	return map[string][4]string{
		"Reminder":           {"Rappel", "Erinnerung", "Recordatorio", "Promemoria"},
		"Please confirm":     {"Merci de confirmer", "Bitte bestätigen", "Confirme, por favor", "Confermi, per favore"},
		"Review and confirm": {"Voir et confirmer", "Ansehen und bestätigen", "Ver y confirmar", "Apri e conferma"},
		"Got it":             {"Bien noté", "Verstanden", "Entendido", "Ricevuto"},
		"I can't make it":    {"Je ne peux pas venir", "Ich kann nicht", "No puedo asistir", "Non posso esserci"},
		"Add a comment":      {"Commenter", "Kommentar schreiben", "Añadir un comentario", "Aggiungi un commento"},
		"Unsubscribe":        {"Se désabonner", "Abbestellen", "Darse de baja", "Annulla l’iscrizione"},
		"Sent by %s":         {"Envoyé par %s", "Gesendet von %s", "Enviado por %s", "Inviato da %s"},

		"Reply STOP to opt out.": {"Répondez STOP pour vous désabonner.", "Zum Abmelden mit STOP antworten.", "Responda STOP para darse de baja.", "Risponda STOP per disiscriversi."},
		"Please confirm that you have seen this.": {
			"Merci de confirmer que vous en avez pris connaissance.", "Bitte bestätigen Sie kurz, dass Sie Bescheid wissen.",
			"Por favor, confirme que lo ha visto.", "La preghiamo di confermare la presa visione.",
		},
		"Can't make it? You can tell us there too.": {
			"Un empêchement~? Vous pouvez aussi nous le signaler sur cette page.", "Sie sind verhindert? Auch das können Sie uns dort mitteilen.",
			"¿No puede asistir? También puede decírnoslo ahí.", "Non può esserci? Può comunicarcelo dalla stessa pagina.",
		},
		"Please update your plans.": {
			"Merci de mettre à jour votre planning.", "Bitte passen Sie Ihre Planung an.", "Por favor, actualice su agenda.", "La preghiamo di aggiornare la sua agenda.",
		},
		"Please take it out of your calendar.": {
			"Merci de retirer cette date de votre agenda.", "Bitte streichen Sie den Termin aus Ihrem Kalender.",
			"Por favor, quite la fecha de su agenda.", "La preghiamo di togliere la data dalla sua agenda.",
		},
		"This is only a test. There is nothing to do.": {
			"Ceci est un simple test. Vous n’avez rien à faire.", "Dies ist nur ein Test. Sie müssen nichts tun.",
			"Esto es solo una prueba. No tiene que hacer nada.", "Questa è solo una prova. Non deve fare nulla.",
		},
	}
}

func plannerPhrases() map[string][4]string {
	return map[string][4]string{
		"%s has confirmed": {"%s a confirmé", "%s hat bestätigt", "%s ha confirmado", "%s ha confermato"},
		"%s can't make it": {"%s ne peut pas venir", "%s hat abgesagt", "%s no puede asistir", "%s non può esserci"},
		"Please call %s":   {"Merci d’appeler %s", "Bitte %s anrufen", "Llame a %s", "Chiami %s"},
		"Call %s":          {"Appeler le %s", "%s anrufen", "Llamar al %s", "Chiama %s"},
		"a participant":    {"un prestataire", "ein Dienstleister", "un proveedor", "un fornitore"},
		"Phone":            {"Téléphone", "Telefon", "Teléfono", "Telefono"},
		"Comment":          {"Commentaire", "Kommentar", "Comentario", "Commento"},
		"Answered":         {"Réponse", "Antwort", "Respuesta", "Risposta"},
		"through the link": {"par le lien", "über den Link", "a través del enlace", "tramite il link"},
		"in the portal":    {"sur le portail", "im Portal", "en el portal", "nel portale"},
		"in the calendar":  {"dans l’agenda", "im Kalender", "en el calendario", "nel calendario"},
		"by phone":         {"par téléphone", "am Telefon", "por teléfono", "per telefono"},
		"on %s":            {"sur %s", "über %s", "por %s", "su %s"},

		"We have no working address.":  {"Nous n’avons aucune adresse valide.", "Wir haben keine funktionierende Adresse.", "No tenemos ninguna dirección válida.", "Non abbiamo un recapito valido."},
		"There has been no answer.":    {"Aucune réponse pour l’instant.", "Bisher kam keine Antwort.", "Aún no hay respuesta.", "Non c’è ancora una risposta."},
		"Upcoming weddings":            {"Prochains mariages", "Anstehende Hochzeiten", "Próximas bodas", "Prossimi matrimoni"},
		"Next %d days":                 {"%d prochains jours", "Nächste %d Tage", "Próximos %d días", "Prossimi %d giorni"},
		"everyone is ready":            {"tout le monde est prêt", "alle sind bereit", "todo está listo", "è tutto pronto"},
		"1 thing needs your attention": {"1 point à vérifier", "1 offener Punkt", "1 asunto pendiente", "1 punto da verificare"},
		"Also":                         {"Et aussi", "Außerdem", "Además", "Inoltre"},

		"%d things need your attention": {"%d points à vérifier", "%d offene Punkte", "%d asuntos pendientes", "%d punti da verificare"},
		"Our messages have not arrived.": {
			"Nos messages ne sont pas arrivés.", "Unsere Nachrichten sind nicht angekommen.", "Nuestros mensajes no han llegado.", "I nostri messaggi non sono arrivati.",
		},
		"The latest change was not sent to them.": {
			"Le dernier changement ne lui a pas été envoyé.", "Die letzte Änderung wurde nicht an diesen Kontakt gesendet.",
			"No se le ha enviado el último cambio.", "L’ultima modifica non è stata inviata a questo contatto.",
		},
		"Please get in touch, or find a replacement.": {
			"Merci de prendre contact ou de trouver un remplaçant.", "Bitte fragen Sie nach oder suchen Sie Ersatz.",
			"Póngase en contacto o busque un sustituto.", "Si metta in contatto o cerchi un sostituto.",
		},
		"Afterwards, record the answer on the wedding's page.": {
			"Notez ensuite la réponse sur la page du mariage.", "Tragen Sie die Antwort danach auf der Seite der Hochzeit ein.",
			"Después, anote la respuesta en la página de la boda.", "Poi registri la risposta nella pagina del matrimonio.",
		},
	}
}
