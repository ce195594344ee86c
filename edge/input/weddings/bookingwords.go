package weddings

// The words in the values of a status, and in remarks.
var (
	plannedWords = vocabularyOf(`planned planning current conf confirmed booked definite active contracted signed paid completed complete done won
		upcoming scheduled progress accepted hired secured firm ahead go ok geplant planung bestatigt bestaetigt gebucht zugesagt zusage fix fest
		aktiv beauftragt unterschrieben bezahlt abgeschlossen erledigt prevu prevue confirme confirmee reserve reservee signe signee valide
		validee paye verse termine planificad* confirmad* reservad* contratad* firmad* pagad* confermat* prenotat* firmato pagato versat*
		pianificat* gepland bevestigd geboekt definitief`)
	// plannedDetails may accompany plannedWords, as in "Deposit paid".
	plannedDetails = vocabularyOf(`deposit retainer contract fully closed going client wedding booking event received anzahlung vertrag erhalten
		acompte contrat devis recu senal contrato acconto contratto`)
	agreedWords = vocabularyOf(`signed accepted angenommen unterschrieben accepte acceptee aceptad* firmado accettat* firmato getekend akkoord`)
	hiredWords  = vocabularyOf(`booked hired selected chosen available needed using gebucht verfugbar retenu* disponible contratad* disponibile
		prenotat* geboekt`)
	// underWayWords make a booking likely.
	underWayWords = vocabularyOf(`approved design timeline vendor_booking bkd def live final finalised finalized working ongoing ready locked sorted
		onboard* happening clients inked on_track all_set lauft laufend vorbereitung gewonnen vertrag_da en_cours preparation commande gagne ganad*
		en_marcha en_curso vinto in_corso lopend voorbereiding`)
	// notStartedWords are a task board's first stage, which is about the planner's work.
	notStartedWords = vocabularyOf(`not_started nicht_begonnen pas_commence sin_empezar`)
	receivedWords   = vocabularyOf(`received erhalten recu recus recue recues recibid* ricevut* ontvangen`)
	contractWords   = vocabularyOf(`contract vertrag contrat contrato contratto`)
	paymentWords    = vocabularyOf(`paid unpaid pd dp pif deposit advance liquidad* anticipo retainer balance invoiced angezahlt anzahlung bezahlt
		acompte arrhes solde senal pagar acconto caparra saldo saldato pagare aanbet*`)

	cancelledWords = vocabularyOf(`cancel* canc canx cx cxl* abgesagt absage storn* annul* anula* disdett* geannuleerd afgelast`)
	// calledOffWords make a cancellation likely.
	calledOffWords = vocabularyOf(`called_off called_it_off is_off s_off it_off wedding_off all_off not_going not_happening split_up broke_up
		broken_up separated eloped refunded nicht_statt fallt_aus geplatzt getrennt separes separation plus_lieu se_suspende suspendid* ruptura
		saltato lasciati niet_door uit_elkaar`)
	postponedWords = vocabularyOf(`postpon* ppd on_ice verschoben vertagt auf_eis reporte reportee aplaza* pospuest* slitta* rinviat* rimandat*
		uitgesteld`)
	movedWords = vocabularyOf(`resched* moved_to moving_to pushed_to pushed_back new_date date_change* verlegt neuer_termin neues_datum decale
		decalee nouvelle_date nueva_fecha fecha_nueva nuova_data spostat* verplaatst nieuwe_datum`)
	// movedHereWords say that the row already has the new date.
	movedHereWords = vocabularyOf(`moved_from rescheduled_from postponed_from originally verschoben_von verschoben_vom verlegt_von verlegt_vom ursprung* initialement
		aplazada_de aplazada_del aplazada_desde rinviato_da rinviato_dal rinviata_da rinviata_dal verplaatst_van`)
	marryWords = vocabularyOf(`married marrying heiraten marient casan sposano trouwen`)
	// policyWords show that a text speaks of cancelling, and not of a wedding that is cancelled.
	policyWords = vocabularyOf(`policy insurance request* risk pending terms gratis free kostenlos kostenfrei *frist *versicherung`)

	// refusedWords say that a supplier does not work on a wedding.
	refusedWords = vocabularyOf(`declined rejected unavailable dropped replaced withdrawn withdrew lost abgelehnt refuse refusee decline
		indisponible rechazad* descartad* rifiutat* scartat* afgewezen`)
	// passedOverWords suggest that a supplier does not work on a wedding.
	passedOverWords = vocabularyOf(`pulled_out backed_out stood_down fell_through said_no turned_down went_with went_w went_another gone_with
		another_direction runner_up ghosted someone_else elsewhere double_booked already_booked fully_booked already_taken too_dear too_expensive
		over_budget passed fired released instead standby only_if plan_b reserve_only second_choice can_t cannot ersatz zu_teuer keine_zeit
		ausgebucht abgesprungen nur_falls verloren sans_suite trop_cher desiste* ecarte* forfait perdu secours perdid* suplente perso riserva
		troppo_caro afgevallen afgezegd kan_niet te_duur`)

	// openWords say that something is not settled.
	openWords = vocabularyOf(`tentative tent prov provisional pending lead leads prospect* inquir* enquir* inq hold option* pencil* quoted
		proposal maybe possibl* might await* waiting requested asked contacted shortlist* backup considering valutazione valutando deciding undecided unconfirmed
		rescheduled archived inactive deleted tbc tbd negotiat* consult* angefr* anfrage* angebot offen vorlaufig* reserviert vielleicht evtl
		attente provisoire pressenti* hesite* pendiente provisoria provvisori* attesa opzione trattativa aperto optie aangevraagd`)
	// tentativeWords say that a booking is not settled, even within a sentence.
	tentativeWords = vocabularyOf(`leaning tentative* provisional* pencil* unsigned soft_hold on_hold first_hold st_hold date_held held_date holding_date
		holding_the_date only_a_lead vorlaufig* vorgemerkt vorbehalt nur_option option_bis provisoire* en_option option_jusqu* option_pos*
		prerreserva* pre_reserva provisori* provvisori* opzionat* in_opzione solo_opzione opzione_fino da_conf* por_confirmar a_confirmer voorlopig* in_optie optie_t*`)
	offerWords = vocabularyOf(`proposal quote quotes quotation bid offer estimate devis angebot presupuesto propuesta cotiz* preventiv* offert
		offerte`)
	ongoingWords = vocabularyOf(`progress ongoing lauft laufend en_cours en_curso in_corso lopend`)
	sentWords    = vocabularyOf(`sent out scheduled stage versendet verschickt gesendet raus envoye* enviad* inviat* verstuurd`)
	onlyWords    = vocabularyOf(`only just nur seulement solo alleen`)
	hedgeWords   = vocabularyOf(`still so far hot warm cold noch`)

	// commitmentWords are what a remark says is lacking if a booking is.
	commitmentWords = vocabularyOf(`contract* sign signed signature booked booking confirm* final decided committed reply replied heard hear answer yes
		using available definite vertrag* unterschr* gebucht bestatigt zusage zugesagt genommen fix contrat signe* retenu* dispo* reponse contrato
		firm* respuesta contratto conferm* risposta getekend bevestig* geboekt`)
	missingWords = vocabularyOf(`unless missing chasing fehlt ausstehend ohne manque sans falta manca ontbreekt zonder`)
	// detailWords name what can be open while the booking is not.
	detailWords = vocabularyOf(`menu* numbers count headcount guest* seating table* time times timing* timeline dress suits song* playlist colour*
		color* rain weather allerg* vegan* vegetari* veggie dietary meal* parking hotel room* rsvp* tasting trial invoice insurance coi arrival
		setup bus shuttle boat brunch shoot hen stag honeymoon polterabend boot navette autobus navetta gaste* sitzplan regen uhrzeit ablauf
		invites firework* feuerwerk feu artifice horaire* pluie invitados horario invitati orario gasten`)

	negations = vocabularyOf(`not no non never nicht kein keine pas sin senza niet geen`)
	// contractions are what wordsOf leaves of the negation in "haven't" and "n'avons".
	contractions = vocabularyOf(`t n`)
	yesWords     = vocabularyOf(`yes y x true ja j wahr oui o vrai si s verdadero vero waar checked`)
	noWords      = vocabularyOf(`no n false nein falsch non faux falso nee onwaar unchecked`)
)
