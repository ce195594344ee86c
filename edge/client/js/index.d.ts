export interface Options {
  /** Base URL of a node or load balancer, such as https://wedsync.example.com. */
  url: string
  /** An API key. Surrounding whitespace is ignored. */
  key?: string
  /** How long to start new attempts while the node is unavailable, in milliseconds. Default: 30,000. */
  retryFor?: number
  /**
   * How long one attempt may take, in milliseconds. It then fails with an error named TimeoutError. The wait of
   * progress is added to it. Default: 25,000, or 300,000 for request.
   */
  timeout?: number
  /** Replaces the global fetch. It must honor the signal option. */
  fetch?: typeof globalThis.fetch
}

export interface RequestOptions {
  query?: Record<string, string>
  body?: unknown
  headers?: Record<string, string>
  /** Replaces the client's timeout for this request. */
  timeout?: number
}

/** An event for one or several channels. */
export interface NewEvent<Payload = Record<string, unknown>> {
  channels: string[]
  /** For example, timeline.updated. */
  type: string
  /** An object, 256 KiB at most. */
  payload: Payload
  /** The node deduplicates retries by this ID. Default: a generated ID. */
  id?: string
  /** An RFC 3339 timestamp. Default: now. */
  occurredAt?: string
  correlationId?: string
  /** The wedding that the event belongs to. Default: the payload's weddingId or coupleId. */
  weddingId?: string
}

/** An event as a subscriber receives it. */
export interface ReceivedEvent<Payload = Record<string, unknown>> {
  id: string
  channel: string
  type: string
  payload: Payload
  occurredAt: string
  acceptedAt: string
  /** For example, api or client:user-7. */
  source: string
  client?: string
  correlationId?: string
  weddingId?: string
  /** For whom the sender of an event about a wedding speaks, such as { supplierId: '42' }. The node sets it. */
  author?: Record<string, string>
}

/** An event's position on one channel. */
export interface Place {
  channel: string
  seq: number
  /** True if an event with this ID was already stored. */
  duplicate?: boolean
}

export interface PublishedEvent {
  id: string
  channels: Place[]
}

export interface PublishResult {
  id?: string
  channels?: Place[]
  /** Why the event was not stored. */
  error?: ProblemBody
}

export interface EventProgress {
  id: string
  type: string
  channels: Place[]
  /** True if no delivery is pending. */
  settled: boolean
  deliveries: Progress[]
}

/** The status of an event's delivery to one integration and recipient. */
export interface Progress {
  id: string
  eventId: string
  channel: string
  integration: string
  vendor: string
  recipient?: string
  outcome: 'waiting' | 'delivered' | 'dead' | 'skipped' | 'unknown'
  reason?: string
  /** Why the delivery was dead-lettered without an attempt. */
  detail?: string
  attempts: number
  lastError?: Attempt
  nextAttempt?: string
  finishedAt?: string
}

export interface Attempt {
  number: number
  startedAt: string
  duration: string
  status?: number
  verdict: string
  reason?: string
  detail?: string
  probe?: boolean
}

/** A wedding's current facts. It is also the payload on the channel wedsync:wedding:{id}. */
export interface Wedding {
  id: string
  /** The wedding's other IDs. */
  aliases?: string[]
  /** The ID that events give as weddingId, if it is known. */
  weddingId?: string
  /** The IDs that events give as coupleId, if they are known. */
  coupleIds?: string[]
  /** Rises with each change of a fact. */
  version: number
  changedAt: string
  couple: string
  /** A local time with its UTC offset, or a date. */
  start?: string
  end?: string
  timeZone?: string
  place?: string
  room?: string
  guestCount?: number
  capacity?: number
  /** The list that vendors get. runSheet has its items. */
  schedule?: unknown[]
  runSheet?: Partial<RunSheet>
  status: 'planned' | 'cancelled'
  /** The start has been cleared, and there is no new one yet. */
  postponed?: boolean
  /** The facts that have had a value, and now have none. */
  cleared?: string[]
  bookings?: Booking[]
  facts?: Record<string, Fact>
  /** Only for the product's own callers. */
  conflicts?: Conflict[]
  /** Only for the product's own callers. */
  problems?: FactProblem[]
  /** The number of unread remarks. Only for the product's own callers. */
  unread?: number
  /** After a restore, the period that is missing, until a planner reviews the wedding. Only for the product's own callers. */
  unreviewed?: { from: string; to: string }
}

export interface Booking {
  id: string
  status: 'confirmed' | 'cancelled'
  participant?: string
}

/** The origin and the previous value of one fact. */
export interface Fact {
  value: unknown
  previous?: unknown
  source: string
  at: string
}

/** A disagreement about a fact. */
export interface Conflict {
  /** A name such as start. An item of the schedule is item: followed by its ID, and its values are in words. */
  fact: string
  kind: 'overwritten' | 'disputed' | 'over_capacity' | 'contradicts'
  value: string
  source: string
  /** The value that was replaced or proposed, or the capacity. */
  otherValue: string
  otherSource: string
  at: string
  /** The participant who moved or cancelled the wedding, or proposed the other value. */
  participant?: string
}

/** Something wrong with a wedding's data, for the planner to look into. */
export interface FactProblem {
  /** The fact, or else what the problem is about, such as participants. */
  fact: string
  kind: 'unreadable' | 'unlikely_date' | 'limit' | 'mixed' | 'unreviewed' | 'vacancy'
  /** For a vacancy, the role that nobody has any more. */
  role?: string
  detail: string
  source: string
  at: string
}

export interface WeddingFilter {
  /** The first local date, such as 2027-06-01. */
  from?: string
  /** The last local date. */
  to?: string
  /** Words from the couple's name. Case and accents are ignored. */
  name?: string
  /** The size of a page. Default: 100. */
  limit?: number
  /** The value of next from the previous page. */
  after?: string
}

export type ListedWedding = Pick<Wedding, 'id' | 'couple' | 'start' | 'end' | 'status' | 'version' | 'place' | 'guestCount' | 'postponed' | 'unread'>

/** New values for a wedding's facts. A fact that is left out keeps its value, and null clears it. */
export type WeddingChanges = {
  [F in 'start' | 'end' | 'timeZone' | 'place' | 'room' | 'guestCount' | 'capacity' | 'schedule']?: Exclude<Wedding[F], undefined> | null
} & {
  couple?: string
  /** postponed is the same as a start of null. */
  status?: Wedding['status'] | 'postponed'
}

/** A wedding after a change. */
export interface PatchedWedding extends Wedding {
  /** The published events. Empty if no value changed. */
  events: { id: string; type: string; channel: string; seq: number }[]
  /** The facts that were not changed, because another source owns them. The planner is asked to accept their new values. */
  proposed?: string[]
  /** The change is published but not saved yet, so reads return the old values for now. */
  pending?: boolean
}

/** A wedding as it would be after a change. */
export interface WeddingPreview extends Wedding {
  dryRun: true
  /** The facts whose new values would only be proposed, because another source owns them. */
  proposed?: string[]
  /** The deliveries that the change would cause. */
  notified: { participant?: string; integration: string; recipient?: string; channel: string; type: string }[]
  /** The affected participants that no delivery would reach. */
  unreached: string[]
  /** For a planner, the ids of the recipients who would have to confirm the change. */
  asked?: string[]
  /** For a planner, those whom the option confirm can ask or spare. */
  optional?: string[]
  /** Those of optional whose work probably changes. */
  suggested?: string[]
  /** The participants' other weddings on the days that they work at this one. date is the first such day. */
  clashes: { participant: string; wedding: string; couple: string; start: string; date: string }[]
}

/** An entry of a wedding's schedule. To write one, give it one of time, after and start. An item that was read can be written back. */
export interface Item {
  /** The item ceremony begins at the wedding's start. */
  id: string
  title: string
  /** A fixed local time, such as 09:00. */
  time?: string
  /** With time, the number of days after the wedding day. The day before is -1. */
  day?: number
  /** The ID of the item that this one follows. */
  after?: string
  /** With after, the minutes from that item's start. It can be negative. */
  offset?: number
  /** In minutes. */
  duration?: number
  place?: string
  note?: string
  /** The IDs of the participants whom it concerns. Without these, roles and info, it concerns everybody. A supplier sees the others as *. */
  participants?: string[]
  /** It also concerns every participant who has one of these roles. */
  roles?: string[]
  /** It is for information only. */
  info?: boolean
  /** The IDs of the participants who have one of its roles. */
  readonly hired?: string[]
  /** A time with its UTC offset. It is only a time of day while the wedding has no date. */
  start?: string
  readonly end?: string
  /** The minutes by which the delay has moved it. */
  readonly late?: number
}

/** New values for an item. null clears a field. Giving time clears after and offset, and giving after clears time and day. */
export type ItemChanges = { [F in Exclude<keyof Item, 'id' | 'title' | 'end' | 'late'>]?: Exclude<Item[F], undefined> | null } & { title?: string }

/** A wedding's items with their current times. */
export interface RunSheet {
  /** In order of time. */
  items: Item[]
  /** The minutes by which the day runs late. */
  delay: number
  warnings: ScheduleWarning[]
}

/** Something in a schedule that does not fit. */
export interface ScheduleWarning {
  kind: 'overlap' | 'no_fit' | 'unplaced' | 'nobody'
  item: string
  /** The item that it collides with. */
  other?: string
  participant?: string
  message: string
}

/** How late a wedding's day runs. */
export interface Delay {
  /** In total, compared with the plan. 0 undoes the delay. */
  minutes: number
  /** The ID of the first item that is late. Default: the first that has not started. */
  from?: string
  /** Treat the ceremony as fixed. */
  keepCeremony?: boolean
}

/** The options of a change of a schedule. They work as in patchWedding, but the wedding must exist. */
export interface ScheduleOptions<DryRun extends boolean = boolean> {
  version?: number
  dryRun?: DryRun
  /** The ids of the recipients who must confirm the change. It is minor for the others. Not for a delay. */
  confirm?: string[]
}

/** A wedding after a change of its schedule, or as it would be after a dry run. */
export type ChangedSchedule<DryRun extends boolean = false> = RunSheet & (DryRun extends true ? Omit<WeddingPreview, 'runSheet'> : Omit<PatchedWedding, 'runSheet'>)

/** A supplier who works on a wedding, and may therefore see and change it. */
export interface Participant {
  /** Usually the supplier's ID. */
  id: string
  /** For example, photographer. */
  role?: string
  name?: string
  /** The number that the planner calls. */
  phone?: string
  /** Makes the supplier's contact reachable at this address, for all weddings. Omitting it changes nothing. */
  email?: string
  /** Like email, for text messages. */
  mobile?: string
  /** If email or mobile creates the contact, the kind of address that it prefers. */
  prefers?: ContactKind
  /** Default: supplierId, with id as its value. */
  owner?: Record<string, string>
  /** Where the wedding's changes are published for the participant. */
  channels?: string[]
}

/** A person or a business, with the addresses at which they are reached. */
export interface Contact extends NewContact {
  id: string
  owner: Record<string, string>
  addresses?: ContactAddress[]
  /** Changes with the contact. */
  revision: number
}

export interface NewContact extends ContactChanges {
  /** The supplier or couple, such as { supplierId: '42' }. Default: the API key's owner, or else a new supplierId. */
  owner?: Record<string, string>
}

/** A field that is left out keeps its value, and an empty one is cleared. */
export interface ContactChanges {
  name?: string
  role?: string
  /** A language tag, such as de. */
  language?: string
  /** An IANA name, such as Europe/Berlin. */
  timeZone?: string
  /** A daily period in the time zone, such as 22:00 to 07:00, in which only cancellations and date changes are sent. */
  quietHours?: { from?: string; to?: string }
  /** The kind of address that gets the messages. The others are for fallback and urgent changes. */
  prefers?: ContactKind | ''
  /** The whole list, in the order in which reminders try the addresses. */
  addresses?: NewContactAddress[]
}

export interface NewContactAddress {
  /** An email address or a phone number. */
  address: string
  /** Default: that of the account. */
  kind?: ContactKind
  /** The integration that sends the messages. Default: the first in portal.accounts that can send to the address. */
  account?: string
}

export interface ContactAddress extends Required<NewContactAddress> {
  /** The integration that deliveries to this address name. */
  integration: string
  /** Absent if an admin has created the integration. */
  managed?: boolean
  /** The contact has entered a code that was sent to the address. */
  verified?: boolean
  /** Why messages do not arrive, such as bounced. */
  unreachable?: string
}

export interface ContactFilter {
  /** Words from the name, role, owner or addresses, or one address in any spelling. */
  search?: string
  /** Variables that the owner must have. */
  owner?: Record<string, string>
  /** The size of a page. Default: 100. */
  limit?: number
  /** The value of next from the previous page. */
  after?: string
}

/** Who has which of a wedding's facts. It is also the payload on the channel wedsync:recipients:{id}. */
export interface Recipients {
  /** The wedding's version. */
  version: number
  /** Problems come first. */
  items: Recipient[]
  /** The removed suppliers who may still expect to work. Their state is that of the message about the removal. */
  removed?: Recipient[]
  /** After a restore, the period that the rows lack, until a planner reviews the wedding. */
  unreviewed?: { from: string; to: string }
}

export type RecipientState = 'unreachable' | 'not_notified' | 'pending' | 'failed' | 'delivered' | 'confirmed' | 'declined'
export type ContactKind = 'email' | 'sms' | 'whatsapp' | 'slack' | (string & {})

export interface Recipient {
  /** For a participant, the participant's ID. */
  id: string
  kind: 'participant' | 'person' | 'system'
  name: string
  role?: string
  /** Also set for a participant's system. */
  participant?: string
  /** Not set for a participant. */
  integration?: string
  phone?: string
  state: RecipientState
  reason?: string
  /** By fact, the value that was last delivered. */
  holds: Record<string, string>
  /** The facts whose current value has not arrived. */
  missing?: string[]
  methods?: { integration: string; to?: string; kind: ContactKind | 'system'; name: string; contact?: string; unreachable?: string; preferred?: boolean }[]
  /** The answer to the current values. */
  answer?: Answer
  askedAt?: string
  reminders?: number
  nextReminder?: string
  /** The planner has been asked to call. */
  callNeeded?: boolean
  /** A decline that has not been withdrawn, even if values have changed since. */
  decline?: Answer
  remarks?: Remark[]
  /** The number of remarks that the planner has not marked as read. */
  unread?: number
  /** Check this before you show a row as confirmed. */
  needsAttention?: boolean
  /** A twin of the wedding that has told the participant not to come. */
  twin?: string
  /** When the supplier was removed. */
  removed?: string
}

/** Another wedding that may be the same one, entered twice. */
export interface Twin {
  id: string
  couple: string
  start?: string
  cancelled?: boolean
  /** The number of its participants. */
  suppliers: number
}

export interface Answer {
  declined?: boolean
  comment?: string
  via: 'link' | 'portal' | 'whatsapp' | 'slack' | 'calendar' | 'phone' | 'sms' | 'email'
  by?: string
  at: string
}

/** A comment on an answer, or a reply in words. */
export interface Remark {
  /** Rises with each remark on the wedding. */
  number: number
  kind: 'comment' | 'reply' | 'automatic' | 'maybe' | 'incomplete' | 'noted'
  text?: string
  via?: Answer['via']
  by?: string
  at: string
  /** Anyone could have sent it from the person's address. */
  unverified?: boolean
  /** It may be about another of the person's weddings. */
  unclear?: boolean
  /** It has no text, because it may be meant for another agency. */
  withheld?: boolean
  /** When the planner marked it as read. */
  read?: string
  /** The number of this person's earlier remarks that were dropped for lack of room. */
  omitted?: number
}

export interface ParticipantOptions {
  /**
   * Whether the participant is introduced to the wedding and kept up to date, or notified of the removal. By default, it
   * is true for a participant who is given with an address. Otherwise the previous choice applies, or else weddings.notify.
   */
  notify?: boolean
}

/** A participant's correct address. The optional fields select the contact method that it is for. */
export interface NewAddress {
  address: string
  kind?: ContactKind
  /** The integration of one of the participant's methods, or a shared account. */
  integration?: string
  /** The contact to replace. */
  previous?: string
}

/** An entry in a wedding's history. A schedule has no values. */
export interface FactChange {
  fact: string
  value?: string
  previous?: string
  version: number
  source: string
  at: string
}

/** What needs attention before the upcoming weddings. */
export interface Preflight {
  days: number
  /** The number of problems of all weddings. */
  problems: number
  dates: { date: string; weddings: number; people: number; confirmed: number; problems: number }[]
  weddings: Readiness[]
  /** The number of upcoming weddings that await review after a restore, on any date. */
  unreviewed?: number
}

export interface Readiness extends Pick<Wedding, 'id' | 'couple' | 'place' | 'status' | 'postponed' | 'version'> {
  start: string
  /** The former start, if the wedding is listed under that date because somebody may still expect it then. */
  movedFrom?: string
  /** The number of participants. A person with two roles counts once. */
  people: number
  confirmed: number
  problems: Finding[]
}

export interface Finding {
  kind: 'declined' | 'unreachable' | 'failing' | 'stale' | 'unconfirmed' | 'double_booked' | 'conflict' | 'moved' | 'replied' | 'no_participants' | 'schedule' | 'removed' | 'twin' | FactProblem['kind']
  /** The name of the person, the system or the fact. */
  subject: string
  detail: string
  remedy: string
  /** The ID of the recipient, if the subject is one. */
  row?: string
  rowKind?: Recipient['kind']
  role?: string
  phone?: string
  state?: RecipientState
}

export interface ProblemBody {
  type: string
  title: string
  status: number
  code: string
  detail?: string
  instance?: string
  requestId?: string
  traceId?: string
  /** Seconds to wait before a retry. Absent if a retry will not help. */
  retryAfter?: number
  errors?: Field[]
}

export interface Field {
  field: string
  reason: string
  line?: number
  column?: number
  text?: string
}

/** An error response from the API (RFC 9457). */
export class Problem extends Error {
  readonly status: number
  readonly code: string
  readonly title: string
  readonly detail: string
  readonly retryAfter: number
  readonly requestId: string
  readonly errors: Field[]
}

/**
 * The wedding or contact does not have the expected version (status 412). Read it again before you retry. If a response was lost,
 * the newer version may be the result of the same call.
 */
export class StaleVersion extends Problem {
  readonly name: 'StaleVersion'
}

export class Wedsync {
  constructor(options: Options)
  /** Publishes an event on all of its channels. Resolves once the event is stored durably. */
  publish<Payload = Record<string, unknown>>(event: NewEvent<Payload>): Promise<PublishedEvent>
  /** Publishes events in as few requests as possible. Returns one result per event, in the same order. */
  publishAll(events: NewEvent<unknown>[]): Promise<PublishResult[]>
  /** Returns the status of an event's deliveries. Waits up to `wait` milliseconds for pending deliveries to finish. */
  progress(id: string, options?: { wait?: number }): Promise<EventProgress>
  /**
   * Returns the wedding with an ID or alias. Throws a Problem with status 404 if there is none. If a wedding and another
   * couple have the same ID, it names the wedding. In all methods, the forms wedding:8 and couple:8 say which is meant.
   */
  wedding(id: string): Promise<Wedding>
  /** Returns one page of weddings, ordered by start. The last page has no next. */
  weddings(filter?: WeddingFilter): Promise<{ items: ListedWedding[]; next?: string }>
  /** Iterates over the weddings on all pages. */
  allWeddings(filter?: WeddingFilter): AsyncGenerator<ListedWedding, void>
  /**
   * Changes a wedding's facts and publishes the usual events. Creates the wedding if there is none. Throws a StaleVersion
   * unless the wedding has the given version; a wedding that does not exist has version 0. A change that is only proposed or
   * still pending (status 202) is not an error.
   */
  patchWedding(id: string, changes: WeddingChanges, options?: { version?: number; dryRun?: false; confirm?: string[] }): Promise<PatchedWedding>
  /** Reports what a change would do, without changing anything. */
  patchWedding(id: string, changes: WeddingChanges, options: { version?: number; dryRun: true; confirm?: string[] }): Promise<WeddingPreview>
  patchWedding(id: string, changes: WeddingChanges, options: { version?: number; dryRun?: boolean; confirm?: string[] }): Promise<PatchedWedding | WeddingPreview>
  /** Returns a wedding's run sheet. */
  schedule(wedding: string): Promise<RunSheet & { version: number }>
  /** Returns one item of a wedding's schedule. Throws a Problem with status 404 if there is none. */
  item(wedding: string, id: string): Promise<Item>
  /** Creates or replaces an item, and notifies the people whom that concerns. */
  setItem<D extends boolean = false>(wedding: string, item: Item, options?: ScheduleOptions<D>): Promise<ChangedSchedule<D>>
  /** Changes some fields of an item. */
  changeItem<D extends boolean = false>(wedding: string, id: string, changes: ItemChanges, options?: ScheduleOptions<D>): Promise<ChangedSchedule<D>>
  /** Creates or replaces several items by ID, and removes those that are null, as one change. */
  editItems<D extends boolean = false>(wedding: string, items: Record<string, Omit<Item, 'id'> | null>, options?: ScheduleOptions<D>): Promise<ChangedSchedule<D>>
  /** Removes an item. It is not an error if there is none. */
  removeItem<D extends boolean = false>(wedding: string, id: string, options?: ScheduleOptions<D>): Promise<ChangedSchedule<D>>
  /** Delays the items that have not started, except fixed ones. It replaces the previous delay. A supplier's key is refused. */
  runLate<D extends boolean = false>(wedding: string, delay: Delay, options?: ScheduleOptions<D>): Promise<ChangedSchedule<D>>
  /** Returns a wedding's participants. */
  participants(wedding: string): Promise<Participant[]>
  /** Adds or updates a participant, and returns it with its defaults. */
  setParticipant(wedding: string, participant: Participant, options?: ParticipantOptions): Promise<Participant>
  /** Removes a participant. It is not retried. */
  removeParticipant(wedding: string, id: string, options?: ParticipantOptions): Promise<void>
  /**
   * Restores the value that a change has overwritten, and notifies everyone. Throws a StaleVersion if value is not the
   * conflict's otherValue. It is not retried.
   */
  undoConflict(wedding: string, fact: string, options?: { value?: string }): Promise<PatchedWedding>
  /** Sets the value that was proposed for a fact, and any that were proposed with it. Otherwise it is like undoConflict. */
  acceptProposal(wedding: string, fact: string, options?: { value?: string }): Promise<PatchedWedding>
  /** Hides the conflict about a fact until its values change, or else the problems with that name. It is not retried. */
  dismissConflict(wedding: string, fact: string): Promise<void>
  /** Marks a wedding as reviewed after a restore, which resumes its reminders. The result is 1 if it was awaiting review. It is not retried. */
  reviewWedding(wedding: string): Promise<{ weddings: number }>
  /** Marks all weddings as reviewed after a restore, and counts those that were awaiting review. It is not retried. */
  reviewWeddings(): Promise<{ weddings: number }>
  /** Returns who has which of a wedding's facts. */
  recipients(wedding: string): Promise<Recipients>
  /**
   * Records an answer that a person gave by phone. Throws a StaleVersion if a value that the person must confirm has
   * changed since the given version. It is not retried.
   */
  confirm(wedding: string, recipient: string, answer?: { comment?: string; declined?: boolean; version?: number }): Promise<Recipient>
  /** Returns what people have written about a wedding, newest first. row is the ID of the recipient. */
  remarks(wedding: string): Promise<(Remark & { row: string; name: string; role?: string })[]>
  /** Marks remarks as read: all of them, or those of one recipient. Remarks with a number above upTo stay unread. It is not retried. */
  readRemarks(wedding: string, which?: { upTo?: number; row?: string }): Promise<void>
  /** Withdraws a person's decline on their behalf. That does not confirm anything. It is not retried. */
  withdrawDecline(wedding: string, recipient: string): Promise<Recipient>
  /** Notes that the planner has told a removed or misinformed supplier whether she is needed. It is not retried. */
  noteTold(wedding: string, recipient: string): Promise<void>
  /** Returns the weddings with the same agency, the same names and nearly the same date. */
  twins(wedding: string): Promise<Twin[]>
  /** Merges a duplicate into a wedding, which keeps its values. It is not retried. */
  mergeWedding(wedding: string, duplicate: string): Promise<void>
  /** Deletes a wedding that was entered by mistake. Check its twins first. It is not retried. */
  deleteWedding(wedding: string): Promise<void>
  /** Sends the current facts now to a participant, or to the row of a participant's system. It is not retried. */
  askAgain(wedding: string, participant: string): Promise<Recipient>
  /** Corrects or adds a participant's address for all of their weddings, and asks again. It is not retried. */
  setAddress(wedding: string, participant: string, address: NewAddress): Promise<Recipient>
  /** Returns one page of contacts. The last page has no next. */
  contacts(filter?: ContactFilter): Promise<{ items: Contact[]; next?: string }>
  /** Iterates over the contacts on all pages. */
  allContacts(filter?: ContactFilter): AsyncGenerator<Contact, void>
  /** Returns a contact. Throws a Problem with status 404 if there is none. */
  contact(id: string): Promise<Contact>
  /** Creates a contact. Throws a Problem with the code contact_exists if its owner has one. */
  createContact(contact: NewContact): Promise<Contact>
  /** Changes a contact. Throws a StaleVersion unless it has the given revision. */
  changeContact(id: string, changes: ContactChanges, options?: { revision?: number }): Promise<Contact>
  /** Removes a contact and its addresses. It is not retried. */
  removeContact(id: string): Promise<void>
  /** Returns a channel's current position. A client that subscribes from it receives every later event. */
  position(channel: string): Promise<{ offset: number; epoch: string }>
  /** Returns the latest changes of a wedding's facts, newest first. */
  weddingHistory(wedding: string): Promise<FactChange[]>
  /** Checks the weddings from today until some days later. Default: 7 days. */
  preflight(options?: { days?: number }): Promise<Preflight>
  /** Checks the upcoming weddings and publishes the result as the event wedding.preflight. It is not retried. */
  publishPreflight(options?: { days?: number }): Promise<Preflight & { eventId: string; routed: boolean }>
  /** Sends one API request, without retries. A node describes its operations at /api/openapi.json. */
  request<Answer = unknown>(method: string, path: string, options?: RequestOptions): Promise<Answer>
}

/** The permissions that a token grants to a browser or phone. Each channel is a name or a pattern, such as supplier:dashboard:*. */
export interface Claims {
  /** The user's ID. An integer is converted to a string. */
  sub: string | number | bigint
  /** The expiry time, in seconds since the Unix epoch. Default: in an hour, also if it is undefined. */
  exp?: number
  /** Channels the client may subscribe to and read the history of. */
  channels?: string[]
  /** Channels the client may publish on. */
  publish?: string[]
  /** Channels whose presence, joins and leaves the client may see. */
  presence?: string[]
  /** Channels and patterns that the node subscribes the client to. */
  subs?: Record<string, { info?: unknown; data?: { latest?: boolean } }>
  /** Shown to other clients along with sub. At most 1 KiB of JSON. */
  info?: unknown
  /** If set, the token is a subscription token for this channel or pattern. */
  channel?: string
  /** How much the client sees on wedsync:wedding:{id} and wedsync:recipients:{id}. Default: only the facts. It has no effect in a subscription token. */
  weddingViewer?: { planner: true } | { owner: Record<string, string | number | bigint> }
}

/**
 * Creates the token that a browser or phone connects with. The key is one of the node's ws.tokenKeys, or the contents
 * of the ws.key file in its data directory. Never send the key to a browser or phone. Throws a TypeError for an invalid
 * claim, such as a time in milliseconds.
 */
export function clientToken(key: string, claims: Claims): Promise<string>
