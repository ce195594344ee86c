package weddings

// The words from which titles are understood, in English, German, French, Spanish, Italian and Dutch. A word only
// suggests a meaning, which the column's values must bear out. A word that is missing here leads to a question.

// fillers carry no meaning of their own.
var fillers = vocabularyOf(`the a an of for is are was s your you our we my their what whats who which will be do does did have has please enter
	provide us tell in at on and or with if known any best preferred main primary full take takes taking place held getting get this it optional
	required c der die das des dem den ein eine euer eure eurer eures euren ihr ihre ihrer ihres dein deine deines deiner ist sind wie lautet
	lauten wer welche welcher welchem findet statt und oder fur im am um habt haben sie wird bitte es le la les l du de d un une votre vos vous
	est sont quel quelle quels quelles qui aura et ou pour au aux t il elle sera avez complet el los las del su sus tu vuestra vuestro vuestros
	cual cuales que quien y para al completo lo i gli di della dello dei degli delle dell vostro vostra vostri qual quale chi e per si che het van
	jullie uw je wat wie en voor`)

// What a column is about.
var (
	weddingWords = vocabularyOf(`wedding weddings married marry hochzeit* heirat* mariage mariez boda casais casan enlace matrimonio nozze sposate
		bruiloft* trouw* huwelijk* elopement`)
	bigDayWords    = vocabularyOf(`big special grosse* grand j gran grote`)
	ceremonyWords  = vocabularyOf(`ceremon* cer cere vows nuptials i_do *trauung* zeremonie* ja_wort voeux misa cerimonia rito jawoord ja_woord`)
	receptionWords = vocabularyOf(`recepti* party feier* *empfang soiree fete banquete celebraci* convite ricevimento festa feest*`)
	eventWords     = vocabularyOf(`event events project job booking session shoot deal opportunity function veranstaltung* projekt* auftrag*
		buchung* evenement projet dossier prestation reservation evento proyecto reserva progetto prenotazione evenement boeking`)
	coupleWords = vocabularyOf(`couple* client clients customer* newlyweds *paar* kunde* kundin maries futurs epoux pareja novios cliente* clienti
		coppia sposi klant*`)
	firstPartnerWords  = vocabularyOf(`bride brides braut mariee novia sposa bruid`)
	secondPartnerWords = vocabularyOf(`groom grooms brautigam* braeutigam* marie novio sposo bruidegom`)
	partnerWords       = vocabularyOf(`partner partners partnerin fiance fiancee fiances spouse verlobte* moitie conjoint* partenaire prometid*
		fidanzat*`)
	venueWords = vocabularyOf(`venue* *location loc site property resort locale where ort wo veranstaltungsort hochzeitsort trauort
		feierort lieu domaine lugar espacio sede sitio donde finca luogo struttura dove *locatie waar`)
	supplierWords = vocabularyOf(`supplier* vendor* provider* contractor* dienstleister* lieferant* anbieter* prestataire* fournisseur* proveedor*
		fornitor* leverancier*`)

	// bystanderWords name people who are neither the couple nor its suppliers.
	bystanderWords = vocabularyOf(`mother* father* mom mum dad parent* mob fob mog sister brother family friend* maid moh man bridesmaid* groomsm*
		witness* guest emergency owner assigned assignee staff sales rep manager user referr* referral *mutter *vater *eltern trauzeug* gast
		bearbeiter* zustandig* aunt* uncle cousin schwester bruder maman papa mere pere soeur frere temoin* responsable propietari* proprietari*
		inhaber* eigenaar madre padre padres hermana hermano padrino madrina testigo* testimon* genitori mamma sorella fratello moeder vader
		ouders zus broer familie getuige* ceremoniemeester`)
	// asideWords name things that are not the wedding, and that decide nothing about it.
	asideWords = vocabularyOf(`pay* paid unpaid pif deposit* retainer balance invoic* bill* fee fees feedback price* cost* budget* total amount due tax
		commission quote package* inquir* enquir* created creation added updated modified edited timestamp submit submitted submission received sent
		source hear last_activity last_contact* last_seen last_login last_touch* last_spoke* next follow birth* dob anniversary engagement rehearsal
		meeting consult* call tasting trial fitting visit tour walkthrough deadline reminder expir* close closed rsvp marital newsletter marketing
		consent gdpr privacy terms agree* permission subscri* gallery album deliver* edit* review* questionnaire insurance style theme colour* color*
		song* menu flavo* dietary hours duration coverage web website url link instagram home *zahlung* bezahlt *rechnung* *preis* kosten betrag honorar
		fallig* anfrage* erstellt eingang* geandert zeitstempel geburt* *gesprach* probe* paket datenschutz* stil *farbe* dauer paiement* paye acompte*
		arrhes solde factur* prix tarif* montant echeance demande cree horodat* naissance rdv rendez degustation formule rgpd duree pago* pagad* senal
		anticipo saldo precio importe presupuesto solicitud creacion temporal nacimiento reunion prueba paquete duracion pagament* pagato acconto
		caparra fattur* prezzo importo scadenza richiesta creazione cronologiche nascita appuntamento pacchetto durata *betaling* betaald factuur* prijs
		bedrag aanvraag* tijdstempel geboorte* pakket`)
)

// What a column says about it.
var (
	nameWords = vocabularyOf(`name names namen *name heisst heissen nom noms nombre nombres nome nomi naam company business firma unternehmen
		societe entreprise empresa azienda ditta bedrijf*`)
	firstNameWords = vocabularyOf(`first given forename firstname vorname* prenom* voornaam`)
	lastNameWords  = vocabularyOf(`last surname lastname nachname* familienname famille apellido* cognome achternaam`)
	titleWords     = vocabularyOf(`title subject summary titel betreff titre objet titulo asunto titolo oggetto`)
	contactWords   = vocabularyOf(`contact contacts person details info reach kontakt* ansprechpartner* contacto contatto contatti referente
		contactpersoon`)
	emailWords   = vocabularyOf(`*mail* courriel mel correo electronico posta elettronica`)
	phoneWords   = vocabularyOf(`*phone* tel telefon* telefoon* mobil* handy* cell cellular* portable movil celular whatsapp gsm`)
	addressWords = vocabularyOf(`address addr street *adresse anschrift direccion indirizzo *dres`)
	townWords    = vocabularyOf(`city town state county country region zip postcode postal stadt plz ville ciudad provincia citta stad`)
	roomWords    = vocabularyOf(`room space *raum *saal sala salon zaal`)
	numberWords  = vocabularyOf(`id no nr n num number *nummer numero ref reference code codigo codice`)
	dateWords    = vocabularyOf(`date day when dd mm yy yyyy *datum *termin tag wann hochzeitstag tt jjjj jour quand jj aaaa fecha dia cuando
		data giorno quando dag wanneer`)
	timeWords = vocabularyOf(`time times when zeit uhrzeit startzeit endzeit anfangszeit uhr wann heure horaire* hora horario ora ore orario
		*tijd`)
	startWords = vocabularyOf(`start* begin* from *beginn anfang von debut commence inicio comienzo empieza inizio inizia aanvang*`)
	endWords   = vocabularyOf(`end ends ending finish* until till carriages curfew ende endet endzeit hochzeitsende bis schluss fin termine
		termina final fine eind*`)
	newWords   = vocabularyOf(`new resched* moved neu neue neuer neues ersatz* nouvelle nouveau nueva nuevo nuova nuovo nieuwe`)
	oldWords   = vocabularyOf(`old original* previous former alt alter altes ursprung* ancien* initiale anterior vecchia oude`)
	guestWords = vocabularyOf(`guest guests pax headcount attendees attendance people numbers nos covers *gaste* *gaeste* personen* invites
		convives personnes invitados personas asistentes comensales invitati ospiti persone *gasten`)
	partWords   = vocabularyOf(`evening eve child* kids max* min* abend* kinder* enfants ninos bambini avond*`)
	statusWords = vocabularyOf(`*status* stat statut etat estado situacion stato`)
	stageWords  = vocabularyOf(`stage state phase pipeline progress outcome decision response list section group *stand etape avancement fase
		etapa esito`)
	typeWords = vocabularyOf(`type kind category role roles service services trade relationship art typ kategorie rolle gewerk leistung branche
		funktion categorie metier poste tipo categoria rol servicio ruolo servizio soort dienst occasion anlass`)
	noteWords = vocabularyOf(`note notes comment* remark* instructions anything memo misc todo to_do description beschreibung descripcion descrizione obs bem
		anm appunti bijz* notiz* bemerkung* anmerkung* hinweis* kommentar* remarque* consignes notas comentario* observaci* annotazioni opmerking*
		notitie*`)
	// adviceWords mark notes that are written for suppliers, as in "Good to know".
	adviceWords = vocabularyOf(`advice parking wissen savoir saber sapersi`)
	// dayFirstWords occur in the titles of the languages that write the day before the month.
	dayFirstWords = vocabularyOf(`*datum *paar* hochzeit* ort gaste* uhrzeit mariage maries lieu invites heure fecha boda novios lugar sposi
		matrimonio luogo invitati`)
)

// What qualifies the subject of a title.
var (
	// ordinals distinguish the two partners, or several columns of one kind.
	ordinals    = vocabularyOf(`1 2 b p one two second secondary both other half happy to future zukunftige* beiden deux dos due`)
	secondWords = vocabularyOf(`2 b two second secondary other`)
	bothWords   = vocabularyOf(`both beiden deux dos due`)
	// leadWords are what a CRM or a task board calls a row.
	leadWords    = vocabularyOf(`lead item card task`)
	bookingWords = vocabularyOf(`booking buchung* reservation reserva prenotazione boeking* contract vertrag* contrat contrato contratto`)
	// arrivalWords mark a time before the ceremony.
	arrivalWords = vocabularyOf(`arriv* set setup access ready prep* ankunft aufbau* installation llegada montaje allestimento`)
	// staffWords mark people and places that work with the couple, but are not usually notified.
	staffWords = vocabularyOf(`coordinator planner hotel accommodation`)
	// spareWords mark a second choice.
	spareWords = vocabularyOf(`alt alternate alternative additional backup`)
)

// The words in the titles of suppliers' columns.
var (
	// businessWords may accompany a trade, as in "Make-up artist".
	businessWords = vocabularyOf(`up artist by team maker designer wedding supplier vendor provider 1 2`)
	// teamWords say which of several booked suppliers is meant, as in "Lead photographer".
	teamWords = vocabularyOf(`from ext extern* estern* outside lead head second 2nd nd assistant associate live string evening day bridal freie freier zweit* principal*
		segund* secondo`)
	// candidateWords mark a supplier who may not be booked.
	candidateWords = vocabularyOf(`preferred potential suggested recommended favourite favorite choice wahl choix opcion scelta keuze wunsch*
		ersatz* secours reserva riserva`)
	companyWords = vocabularyOf(`company business organi* account firma unternehmen societe entreprise empresa azienda ditta bedrijf*`)
	// pluralWords may title a list of suppliers in one cell.
	pluralWords = vocabularyOf(`suppliers vendors dienstleister prestataires proveedores fornitori leveranciers`)
	// wishWords mark the couple's wishes, as in "Music requests".
	wishWords = vocabularyOf(`like want wish* request* idea* preference* list meal* brief requirement* wunsch* souhait* envie*`)
)

// trade is a kind of supplier.
type trade struct {
	people *vocabulary // such as "florist"
	goods  *vocabulary // such as "flowers", which can also title the couple's wishes
}

var trades = []trade{
	{
		people: vocabularyOf(`florist* fleuriste* fiorist* fioraio bloemist*`),
		goods:  vocabularyOf(`flower* floral* blumen* fleurs flores fiori bloemen`),
	},
	{
		people: vocabularyOf(`photographer* photog tog shooter *fotograf *fotografin fotografen fotografo fotografa photographe fotograaf`),
		goods:  vocabularyOf(`photo photos pics photography foto fotos fotografi*`),
	},
	{
		people: vocabularyOf(`videographer* cinematographer filmmaker videograf* videaste videomaker videograaf`),
		goods:  vocabularyOf(`video videography film films`),
	},
	{
		people: vocabularyOf(`dj djs band bands musician* singer pianist piper organist harpist cellist violinist guitarist saxophonist quartet musiker* sanger*
			orchestre musicien* banda musicist*`),
		goods: vocabularyOf(`music entertainment musik musique animation musica muziek`),
	},
	{
		people: vocabularyOf(`caterer* catering chef traiteur* cateraar`),
		goods:  vocabularyOf(`food banquete banqueting`),
	},
	{
		people: vocabularyOf(`baker* konditor* patissier* pasteler* pasticce*`),
		goods:  vocabularyOf(`cake* *torte gateau tarta torta taart`),
	},
	{
		people: vocabularyOf(`officiant* celebrant* registrar minister rede *redner* pfarrer* oficiante ufficiante *ambtenaar babs`),
		goods:  vocabularyOf(``),
	},
	{
		people: vocabularyOf(`stylist* hairdresser hairstylist friseur* coiffeu* peluquer* parrucchier* kapper kapster`),
		goods:  vocabularyOf(`hair haare coiffure`),
	},
	{
		people: vocabularyOf(`mua hmua hmu visagist* maquilleu* maquillador* truccat*`),
		goods:  vocabularyOf(`makeup make beauty maquillage maquillaje trucco`),
	},
	{
		people: vocabularyOf(`driver chauffeur fahrer`),
		goods:  vocabularyOf(`transport* trasport* car cars limo shuttle vervoer`),
	},
	{
		people: vocabularyOf(`decorator dekorateur* decorateur decoratrice`),
		goods:  vocabularyOf(`decor decoration deco deko* decoraci* rental* lighting marquee`),
	},
	{
		people: vocabularyOf(`bartender* toastmaster emcee photobooth booth fotobox fotomaton`),
		goods:  vocabularyOf(``),
	},
}

// The words in other values.
var (
	// nobodyWords stand in place of a supplier's name.
	nobodyWords = vocabularyOf(`not no none needed need yet diy own self n na tbc tbd looking still kein keine keiner nicht noch benotigt selbst
		aucun aucune pas besoin ninguno nessuno geen`)
	// buildingWords occur in the names of venues.
	buildingWords = vocabularyOf(`hall house barn manor farm hotel inn club castle estate ranch winery vineyard garden* mill lodge court chapel
		church abbey loft resort pavilion terrace orangery *schloss *hof hofgut gut burg *haus *muhle weingut orangerie chateau domaine manoir mas
		clos abbaye moulin grange finca hacienda cortijo masia palacio pazo jardin casa quinta castillo villa castello tenuta borgo relais
		masseria cascina casale palazzo kasteel landgoed hoeve *huis`)
	// appointmentWords mark a calendar's entry that is about a wedding, but is not the wedding.
	appointmentWords = vocabularyOf(`meeting meet call zoom consult* tasting trial fitting visit tour walkthrough rehearsal engagement anniversary
		birthday pay* deposit invoice due deadline fair show expo lunch dinner coffee drinks *gesprach* treffen probe* *besichtigung *begehung
		*messe geburtstag rdv rendez degustation salon essai reunion ensayo prueba visita cita preboda appuntamento prova sopralluogo`)
)
