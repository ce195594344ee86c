about: A Saturday in June, and the quiet days before it.
begins: Thu 00:00
ends: Sun 00:00
lasts: 2m
settle: 1m

# The base rate in events per real second, and its multipliers over simulated time.
rate: 10
curve:
  - {at: Thu 00:00, times: 1}
  - {at: Fri 15:00, times: 1}
  - {at: Fri 19:00, times: 6}   # the evening before: seats, songs, the weather
  - {at: Fri 23:00, times: 3}
  - {at: Sat 06:00, times: 3}
  - {at: Sat 10:00, times: 20}
  - {at: Sat 14:00, times: 20}
  - {at: Sat 16:00, times: 5}
  - {at: Sun 00:00, times: 1}

population: {couples: 250, suppliers: 80, integrations: [2, 5], clients: 2000}
mix:
  timeline.updated: 35
  client.message: 20
  guest_count.changed: 20
  setup.changed: 8
  capacity.changed: 7
  wedding.date_changed: 5
  form.submitted: 10

storms:
  - {about: a thunderstorm moves 200 ceremonies, at: Sat 12:00, weddings: 200}
edges:
  - {about: an edge dies, at: Sat 13:00, back: Sat 16:00}

vendors:
  studiocloud:
    latency: {p50: 60ms, p99: 800ms}
    faults:
      - {about: maintenance, from: Thu 02:00, to: Thu 06:00, status: 503, retryAfter: 2s}
      - {about: is down, from: Sat 10:00, to: Sat 12:30, status: 503}
      - {about: a burst of errors, from: Sat 15:00, to: Sat 16:00, share: 0.5, status: 500}
  irisworks:
    latency: {p50: 80ms, p99: 1s}
    faults:
      - {about: hangs, from: Sat 10:00, to: Sat 12:00, hang: true}
  shootq:
    latency: {p50: 120ms, p99: 1500ms}
    faults:
      - {about: resets connections, from: Fri 18:00, to: Fri 22:00, share: 0.4, reset: true}
  venuemaster:
    latency: {p50: 40ms, p99: 400ms}
    faults:
      - {about: loses responses, from: Sat 09:00, to: Sat 10:00, share: 0.2, loseAnswer: true}
  partyrental:
    latency: {p50: 50ms, p99: 500ms}
    faults:
      - {about: is down, from: Fri 20:00, to: Sat 02:00, status: 502}
  eventplanning:
    latency: {p50: 50ms, p99: 500ms}
    faults:
      - {about: is slow, from: Sat 10:00, to: Sat 14:00, slower: 700ms}
  slack:
    latency: {p50: 70ms, p99: 600ms}
    faults:
      - {about: too many requests, from: Sat 11:00, to: Sat 12:00, share: 0.7, status: 429, retryAfter: 1s}
  whatsapp:
    latency: {p50: 90ms, p99: 900ms}
    perRecipient: 200ms
  email:
    latency: {p50: 60ms, p99: 700ms}
    faults:
      - {about: greylists, from: Sat 08:00, to: Sat 10:00, share: 0.5, status: 451}
  webhook:
    latency: {p50: 30ms, p99: 300ms}

# Simulated time is compressed, so the nodes' timeouts are shortened too.
nodes:
  delivery.timeout: 5s
  delivery.retryWaits: 200ms,400ms,800ms
  delivery.breakerWait: 1s
  delivery.breakerMaxWait: 5s

# The p99 values include clients that were disconnected and had to catch up. The CPU limits all of these; see
# docs/measure/load.md.
thresholds: {success: 0.999, healthyInTime: 0.99, acceptP99: 2s, liveP99: 2s, back: 5s}
