# The facts of a wedding, in the order in which messages mention them. Type Declaration describes the keys.

- name: couple
  field: coupleName
  mistaken: [couplenames]
  type: text
  help: The couple's name.

- name: start
  field: ceremonyTime
  mistaken: [ceremony, ceremonyat, ceremonydate, ceremonystart, startat, startsat, startdate, starttime, time, weddingtime]
  type: time
  help: A time with its UTC offset, such as 2027-06-12T15:00:00+02:00, or a date.
  decisive: true
  confirm: always
  label: {en: Ceremony, fr: Cérémonie, de: Trauung, es: Ceremonia, it: Cerimonia}

# It counts only while the start has no time of day.
- name: date
  field: weddingDate
  mistaken: [day, eventdate]
  type: time
  decisive: true

- name: place
  field: venue
  mistaken: [location, venuename]
  type: text
  help: The venue.
  confirm: always
  label: {en: Venue, fr: Lieu, de: Ort, es: Lugar, it: Luogo}

- name: room
  venue: true
  type: text
  help: The room at the venue.
  within: place
  confirm: ifTold
  columns: room hall raum saal sala salon zaal
  label: {en: Room, fr: Salle, de: Raum, es: Sala, it: Sala}

- name: address
  field: venueAddress
  type: text
  help: The venue's address.
  within: place
  confirm: ifTold
  columns: venueaddress addressofvenue adressederlocation locationadresse adressedulieu direcciondellugar indirizzodelluogo
  label: {en: Address, fr: Adresse, de: Adresse, es: Dirección, it: Indirizzo}
  details: true

- name: end
  field: endTime
  mistaken: [endat, endsat, enddate]
  type: time
  help: In the same format as start. If it is left out, it follows the start when the date moves.
  confirm: always
  label: {en: Ends, fr: Fin, de: Ende, es: Fin, it: Fine}

- name: timeZone
  mistaken: [tz]
  type: zone
  help: Such as Europe/Berlin.
  confirm: ifTold
  label: {en: Time zone, fr: Fuseau horaire, de: Zeitzone, es: Zona horaria, it: Fuso orario}

- name: guestCount
  mistaken: [guests, headcount, numberofguests]
  type: count
  help: The number of guests.
  event: guest_count.changed
  confirm: ifTold
  columns: guestcount estimatedguestcount estimatedguests expectedguests guests guest numberofguests noofguests headcount pax gaste gaeste gastezahl anzahlgaste personen invites nombredinvites invitados invitati ospiti gasten aantalgasten
  label: {en: Guests, fr: Invités, de: Gäste, es: Invitados, it: Invitati}
  details: true

- name: capacity
  venue: true
  type: count
  help: The venue's capacity.
  event: capacity.changed
  columns: capacity venuecapacity maxguests kapazitat kapazitaet capacite capacidad aforo capienza capaciteit
  label: {en: Capacity, fr: Capacité, de: Kapazität, es: Aforo, it: Capienza}

- name: setupTime
  venue: true
  type: time
  help: When suppliers can set up, in the same format as start. It follows the start when the date moves.
  event: setup.changed
  confirm: ifTold
  label: {en: Set-up, fr: Installation, de: Aufbau, es: Montaje, it: Allestimento}

- name: layout
  venue: true
  type: text
  help: The arrangement of the room.
  event: setup.changed
  label: {en: Layout, fr: Disposition, de: Bestuhlung, es: Distribución, it: Disposizione}

- name: advice
  field: supplierAdvice
  type: text
  help: What every supplier should know, such as where to park.
  label: {en: Good to know, fr: Bon à savoir, de: Gut zu wissen, es: Conviene saber, it: Buono a sapersi}
  details: true

- name: schedule
  mistaken: [runsheet, timeline]
  type: list
  help: 'Such as [{"time": "16:00", "title": "Ceremony"}]. It replaces its sender''s earlier list, and leaves the planner''s items. Entries are matched to items by id, or else by title.'
  confirm: ifTold
  label: {en: Schedule, fr: Programme, de: Ablauf, es: Programa, it: Programma}
