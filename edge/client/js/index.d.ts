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

export class Wedsync {
  constructor(options: Options)
  /** Publishes an event on all of its channels. Resolves once the event is stored durably. */
  publish<Payload = Record<string, unknown>>(event: NewEvent<Payload>): Promise<PublishedEvent>
  /** Publishes events in as few requests as possible. Returns one result per event, in the same order. */
  publishAll(events: NewEvent<unknown>[]): Promise<PublishResult[]>
  /** Returns the status of an event's deliveries. Waits up to `wait` milliseconds for pending deliveries to finish. */
  progress(id: string, options?: { wait?: number }): Promise<EventProgress>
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
}

/**
 * Creates the token that a browser or phone connects with. The key is one of the node's ws.tokenKeys, or the contents
 * of the ws.key file in its data directory. Never send the key to a browser or phone.
 */
export function clientToken(key: string, claims: Claims): Promise<string>
