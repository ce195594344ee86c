export interface Options {
  /** Base URL of a node or load balancer, such as https://wedsync.example.com. */
  url: string
  /** An API key. Surrounding whitespace is ignored. */
  key?: string
  /** How long to retry while the node is unavailable, in milliseconds. Default: 30,000. */
  retryFor?: number
  fetch?: typeof globalThis.fetch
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
  schedule?: unknown[]
  status: 'planned' | 'cancelled'
  bookings?: Booking[]
  facts?: Record<string, Fact>
  /** Only for the product's own callers. */
  conflicts?: Conflict[]
  /** Only for the product's own callers. */
  problems?: FactProblem[]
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
  fact: string
  kind: 'overwritten' | 'disputed' | 'over_capacity'
  value: string
  source: string
  /** The value that lost, or the capacity. */
  otherValue: string
  otherSource: string
  at: string
}

/** An unreadable value in an event. The fact keeps its earlier value. */
export interface FactProblem {
  fact: string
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

export type ListedWedding = Pick<Wedding, 'id' | 'couple' | 'start' | 'end' | 'status' | 'version' | 'place' | 'guestCount'>

/** New values for a wedding's facts. A fact that is left out keeps its value. */
export type WeddingChanges = Partial<
  Pick<Wedding, 'couple' | 'start' | 'end' | 'timeZone' | 'place' | 'room' | 'guestCount' | 'capacity' | 'schedule' | 'status'>
>

/** A wedding after a change. */
export interface PatchedWedding extends Wedding {
  /** The published events. Empty if no value changed. */
  events: { id: string; type: string; channel: string; seq: number }[]
}

/** A wedding as it would be after a change. */
export interface WeddingPreview extends Wedding {
  dryRun: true
  /** The deliveries that the change would cause. */
  notified: { participant?: string; integration: string; recipient?: string; channel: string; type: string }[]
  /** The participants that no delivery would reach. */
  unreached: string[]
  /** The participants' other weddings on the same day. */
  clashes: { participant: string; wedding: string; couple: string; start: string }[]
}

/** A supplier who works on a wedding, and may therefore see and change it. */
export interface Participant {
  /** Usually the supplier's ID. */
  id: string
  /** For example, photographer. */
  role?: string
  name?: string
  /** Default: supplierId, with id as its value. */
  owner?: Record<string, string>
  /** Where the wedding's changes are published for the participant. */
  channels?: string[]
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
 * The wedding does not have the expected version (status 412). Read it again before you retry. If a response was lost,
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
  /** Returns the wedding with an ID or alias. Throws a Problem with status 404 if there is none. */
  wedding(id: string): Promise<Wedding>
  /** Returns one page of weddings, ordered by start. The last page has no next. */
  weddings(filter?: WeddingFilter): Promise<{ items: ListedWedding[]; next?: string }>
  /** Iterates over the weddings on all pages. */
  allWeddings(filter?: WeddingFilter): AsyncGenerator<ListedWedding, void>
  /**
   * Changes a wedding's facts and publishes the usual events. Creates the wedding if there is none. Throws a StaleVersion
   * unless the wedding has the given version; a wedding that does not exist has version 0.
   */
  patchWedding(id: string, changes: WeddingChanges, options?: { version?: number; dryRun?: false }): Promise<PatchedWedding>
  /** Reports what a change would do, without changing anything. */
  patchWedding(id: string, changes: WeddingChanges, options: { version?: number; dryRun: true }): Promise<WeddingPreview>
  patchWedding(id: string, changes: WeddingChanges, options: { version?: number; dryRun?: boolean }): Promise<PatchedWedding | WeddingPreview>
  /** Returns a wedding's participants. */
  participants(wedding: string): Promise<Participant[]>
  /** Adds or updates a participant, and returns it with its defaults. */
  setParticipant(wedding: string, participant: Participant): Promise<Participant>
  /** Removes a participant. It is not retried. */
  removeParticipant(wedding: string, id: string): Promise<void>
  /** Hides the conflict about a fact until its values change. It is not retried. */
  dismissConflict(wedding: string, fact: string): Promise<void>
  /** Sends one API request, without retries. A node describes its operations at /api/openapi.json. */
  request<Answer = unknown>(
    method: string,
    path: string,
    options?: { query?: Record<string, string>; body?: unknown; headers?: Record<string, string> },
  ): Promise<Answer>
}

/** The permissions that a token grants to a browser or phone. Each channel is a name or a pattern, such as supplier:dashboard:*. */
export interface Claims {
  /** The user. */
  sub: string
  /** The expiry time, in seconds since the Unix epoch. Default: in an hour. */
  exp?: number
  /** Channels the client may subscribe to and read the history of. */
  channels?: string[]
  /** Channels the client may publish on. */
  publish?: string[]
  /** Channels whose presence, joins and leaves the client may see. */
  presence?: string[]
  /** Channels and patterns that the node subscribes the client to when it connects. */
  subs?: Record<string, { info?: unknown }>
  /** Shown to other clients along with sub. At most 1 KiB of JSON. */
  info?: unknown
  /** If set, the token is a subscription token for this channel or pattern. */
  channel?: string
  /** How much the client sees on wedsync:wedding:{id}. Default: only the facts. It has no effect in a subscription token. */
  weddingViewer?: { planner: true } | { owner: Record<string, string> }
}

/**
 * Creates the token that a browser or phone connects with. The key is one of the node's ws.tokenKeys, or the contents
 * of the ws.key file in its data directory. Never send the key to a browser or phone.
 */
export function clientToken(key: string, claims: Claims): Promise<string>
