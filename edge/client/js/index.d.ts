import type { components, operations, paths } from './openapi.js'

/** The schemas of the OpenAPI document, by name. */
export type Schemas = components['schemas']

/** T, with some of its optional fields. */
type Having<T, Name extends keyof T> = T & Required<Pick<T, Name>>

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/** The routes that have an operation with a method. */
export type Route<M extends Method> = { [R in keyof paths]: paths[R][Lowercase<M>] extends undefined ? never : R }[keyof paths]

type Operation<M extends Method, R extends keyof paths> = paths[R][Lowercase<M>]

/** The value of a body or a response. Whatever is not JSON is a Blob. */
type Content<Types> = { [T in keyof Types]: T extends 'application/json' ? Types[T] : Blob }[keyof Types]

type BodyOption<Op> = Op extends { requestBody: { content: infer Types } }
  ? { body: Content<Types> }
  : Op extends { requestBody?: { content: infer Types } }
    ? { body?: Content<Types> }
    : never

type ParameterOptions<Op> = Op extends { parameters: infer P extends { path?: unknown; query?: unknown; header?: unknown } }
  ? Pick<P, 'path' | 'query'> & { headers?: NonNullable<P['header']> | Record<string, string> }
  : never

/** The parameters and the body of an operation. timeout replaces the client's timeout. */
export type CallOptions<M extends Method, R extends keyof paths> = ParameterOptions<Operation<M, R>> & BodyOption<Operation<M, R>> & { timeout?: number }

/** The successful response of an operation. */
export type CallResult<M extends Method, R extends keyof paths> = Operation<M, R> extends { responses: infer All }
  ? { [Status in keyof All]: `${Status & number}` extends `2${string}` ? ResponseBody<All[Status]> : never }[keyof All & number]
  : never

type ResponseBody<Response> = Response extends { content: infer Types } ? Content<Types> : undefined

export interface Options {
  /** Base URL of a node or load balancer, such as https://wedsync.example.com. */
  url: string
  /** An API key. Surrounding whitespace is ignored. */
  key?: string
  /** How long to start new attempts while the node is unavailable, in milliseconds. Default: 30,000. */
  retryFor?: number
  /**
   * How long one attempt may take, in milliseconds. It then fails with an error named TimeoutError. The wait of
   * progress is added to it. Default: 25,000, or 300,000 for call and request.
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
export type NewEvent<Payload = Record<string, unknown>> = Omit<Schemas['NewEvent'], 'payload'> & { payload: Payload }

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

/** The kind of sender of a webhook's event. The node sets it. */
export type ChangedBy = 'outbox' | 'api' | 'planner' | 'agency' | 'couple' | 'supplier' | 'client' | 'vendor' | 'wedsync'

/** The body of a signed webhook in the standard format. Verify its signature before you parse it. */
export interface WebhookBody<Payload = Record<string, unknown>> {
  type: string
  timestamp: string
  /** Unique within the channel. */
  id: string
  channel: string
  weddingId?: string
  correlationId?: string
  /** It may be missing if the event names no wedding. */
  changedBy?: ChangedBy
  data: Payload
}

/** An event's position on one channel. */
export type Place = Schemas['Place']

export type PublishedEvent = Schemas['PublishedEvent']

export type PublishResult = Schemas['PublishResult']

export type EventProgress = Schemas['EventProgress']

/** The status of an event's delivery to one integration and recipient. */
export type Progress = Schemas['Progress']

export type Attempt = Schemas['Attempt']

/** A wedding's current facts. It is also the payload on the channel wedsync:wedding:{id}. */
export type Wedding = Schemas['WeddingView'] & { schedule?: unknown[] }

export type Booking = Schemas['WeddingBooking']

/** The origin and the previous value of one fact. */
export type Fact = Schemas['WeddingFactView']

/** A disagreement about a fact. */
export type Conflict = Schemas['WeddingConflict']

/** Something wrong with a wedding's data, for the planner to look into. */
export type FactProblem = Schemas['WeddingProblem']

export type WeddingFilter = NonNullable<operations['weddings-by-name']['parameters']['query']>

export type ListedWedding = Schemas['FoundWedding']

/** New values for a wedding's facts. A fact that is left out keeps its value, and null clears it. */
export type WeddingChanges = Schemas['WeddingPatch']

/** A wedding after a change. */
export type PatchedWedding = Wedding & Having<Schemas['PatchedWedding'], 'events'>

/** A wedding as it would be after a change. */
export type WeddingPreview = Wedding & Having<Schemas['PatchedWedding'], 'notified' | 'unreached' | 'clashes'> & { dryRun: true }

/** An entry of a wedding's schedule. To write one, give it one of time, after and start. An item that was read can be written back. */
export type Item = Schemas['WeddingScheduledItem']

/** New values for an item. null clears a field. Giving time clears after and offset, and giving after clears time and day. */
export type ItemChanges = Schemas['ItemPatch']

/** A wedding's items with their current times. */
export type RunSheet = Required<Schemas['WeddingRunSheet']>

/** Something in a schedule that does not fit. */
export type ScheduleWarning = Schemas['WeddingScheduleWarning']

/** How late a wedding's day runs. */
export type Delay = Schemas['WeddingDelay']

/** The options of a change of a schedule. They work as in patchWedding, but the wedding must exist. */
export interface ScheduleOptions<DryRun extends boolean = boolean> {
  version?: number
  dryRun?: DryRun
  /** The ids of the recipients who must confirm the change. It is minor for the others. Not for a delay. */
  confirm?: string[]
}

/** The options of patchWedding. */
export type PatchOptions<DryRun extends boolean = boolean> = ScheduleOptions<DryRun> &
  Pick<NonNullable<operations['patch-wedding']['parameters']['query']>, 'together' | 'combine' | 'messages'>

/** A wedding after a change of its schedule, or as it would be after a dry run. */
export type ChangedSchedule<DryRun extends boolean = false> = RunSheet & (DryRun extends true ? Omit<WeddingPreview, 'runSheet'> : Omit<PatchedWedding, 'runSheet'>)

/** A supplier who works on a wedding, and may therefore see and change it. */
export type Participant = Having<Schemas['Participant'], 'id'>

/** A person or a business, with the addresses at which they are reached. */
export type Contact = Having<Omit<Schemas['Contact'], 'addresses'>, 'id' | 'owner' | 'revision'> & { addresses?: ContactAddress[] }

export type NewContact = Omit<Schemas['Contact'], 'id' | 'revision'>

/** A field that is left out keeps its value, and an empty one is cleared. */
export type ContactChanges = Schemas['ContactChange']

export type NewContactAddress = Pick<Schemas['ContactAddress'], 'address' | 'kind' | 'account'>

export type ContactAddress = Having<Schemas['ContactAddress'], 'kind' | 'account' | 'integration'>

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
export type Recipients = Schemas['Recipients']

export type RecipientState = Recipient['state']
export type ContactKind = 'email' | 'sms' | 'whatsapp' | 'slack' | (string & {})

export type Recipient = Schemas['WeddingRow']

/** Another wedding that may be the same one, entered twice. */
export type Twin = Schemas['Twin']

export type Answer = Schemas['WeddingAnswer']

/** A comment on an answer, or a reply in words. */
export type Remark = Schemas['WeddingRemark']

export interface ParticipantOptions {
  /**
   * Whether the participant is introduced to the wedding and kept up to date, or notified of the removal. By default, it
   * is true. An earlier false stays, unless the participant is given with an address.
   */
  notify?: boolean
}

/** A participant's correct address. The optional fields select the contact method that it is for. */
export type NewAddress = Schemas['NewAddress']

/** An entry in a wedding's history. A schedule has no values. */
export type FactChange = Schemas['ChangedFact']

/** What needs attention before the upcoming weddings. */
export type Preflight = Schemas['WeddingPreflight']

export type Readiness = Schemas['WeddingReadiness']

export type Finding = Schemas['WeddingFinding']

export type ProblemBody = Schemas['Problem']

export type Field = Schemas['Field']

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

/** The resource does not have the expected version (status 412). Read it again before you retry. */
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
  patchWedding(id: string, changes: WeddingChanges, options?: PatchOptions<false>): Promise<PatchedWedding>
  /** Reports what a change would do, without changing anything. */
  patchWedding(id: string, changes: WeddingChanges, options: PatchOptions & { dryRun: true }): Promise<WeddingPreview>
  patchWedding(id: string, changes: WeddingChanges, options: PatchOptions): Promise<PatchedWedding | WeddingPreview>
  /** Returns a wedding's run sheet. */
  schedule(wedding: string): Promise<Schemas['Schedule']>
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
  /** Removes a participant. */
  removeParticipant(wedding: string, id: string, options?: ParticipantOptions): Promise<void>
  /**
   * Restores the value that a change has overwritten, and notifies everyone. Throws a StaleVersion if value is not the
   * conflict's otherValue.
   */
  undoConflict(wedding: string, fact: string, options?: { value?: string }): Promise<PatchedWedding>
  /** Sets the value that was proposed for a fact, and any that were proposed with it. Otherwise it is like undoConflict. */
  acceptProposal(wedding: string, fact: string, options?: { value?: string }): Promise<PatchedWedding>
  /** Hides the conflict about a fact until its values change, or else the problems with that name. */
  dismissConflict(wedding: string, fact: string): Promise<void>
  /** Marks a wedding as reviewed after a restore, which resumes its reminders. The result is 1 if it was awaiting review. */
  reviewWedding(wedding: string): Promise<{ weddings: number }>
  /** Marks all weddings as reviewed after a restore, and counts those that were awaiting review. */
  reviewWeddings(): Promise<{ weddings: number }>
  /** Returns who has which of a wedding's facts. */
  recipients(wedding: string): Promise<Recipients>
  /**
   * Records an answer that a person gave by phone. Throws a StaleVersion if a value that the person must confirm has
   * changed since the given version.
   */
  confirm(wedding: string, recipient: string, answer?: Schemas['PhoneAnswer']): Promise<Recipient>
  /** Returns what people have written about a wedding, newest first. row is the ID of the recipient. */
  remarks(wedding: string): Promise<Schemas['ListedRemark'][]>
  /** Marks remarks as read: all of them, or those of one recipient. Remarks with a number above upTo stay unread. */
  readRemarks(wedding: string, which?: Schemas['RemarksRead']): Promise<void>
  /** Withdraws a person's decline on their behalf. That does not confirm anything. */
  withdrawDecline(wedding: string, recipient: string): Promise<Recipient>
  /** Notes that the planner has told a removed or misinformed supplier whether she is needed. */
  noteTold(wedding: string, recipient: string): Promise<void>
  /** Returns the weddings with the same agency, similar names and nearly the same date. */
  twins(wedding: string): Promise<Twin[]>
  /** Merges a duplicate into a wedding, which keeps its values. */
  mergeWedding(wedding: string, duplicate: string): Promise<void>
  /** Deletes a wedding that was entered by mistake. Check its twins first. */
  deleteWedding(wedding: string): Promise<void>
  /** Sends the current facts now to a participant, or to the row of a participant's system. */
  askAgain(wedding: string, participant: string): Promise<Recipient>
  /** Corrects or adds a participant's address for all of their weddings, and asks again. */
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
  /** Removes a contact and its addresses. */
  removeContact(id: string): Promise<void>
  /** Returns a channel's current position. A client that subscribes from it receives every later event. */
  position(channel: string): Promise<{ offset: number; epoch: string }>
  /** Returns the latest changes of a wedding's facts, newest first. */
  weddingHistory(wedding: string): Promise<FactChange[]>
  /** Checks the weddings from today until some days later. Default: 7 days. */
  preflight(options?: { days?: number }): Promise<Preflight>
  /** Checks the upcoming weddings and publishes the result as the event wedding.preflight. */
  publishPreflight(options?: { days?: number }): Promise<Schemas['PublishedPreflight']>
  /**
   * Calls any operation of the API, such as call('GET', '/api/agencies/{id}', { path: { id } }). It retries like the other
   * methods, and throws a StaleVersion if an If-Match header is outdated.
   */
  call<M extends Method, R extends Route<M>>(
    method: M,
    route: R,
    ...options: {} extends CallOptions<M, R> ? [options?: CallOptions<M, R>] : [options: CallOptions<M, R>]
  ): Promise<CallResult<M, R>>
  /** Sends one API request, without types or retries. */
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
  /** How much the client sees on wedsync:weddings, wedsync:wedding:{id} and wedsync:recipients:{id}. Default: only the facts. It has no effect in a subscription token. */
  weddingViewer?: { planner: true } | { owner: Record<string, string | number | bigint> }
}

/**
 * Creates the token that a browser or phone connects with. The key is one of the node's ws.tokenKeys, or the contents
 * of the ws.key file in its data directory. Never send the key to a browser or phone. Throws a TypeError for an invalid
 * claim, such as a time in milliseconds.
 */
export function clientToken(key: string, claims: Claims): Promise<string>

// Without this, a declaration file exports its private types too.
export {}
