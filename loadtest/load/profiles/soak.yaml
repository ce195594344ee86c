about: An hour of steady load with constant vendor faults.
begins: Mon 00:00
ends: Mon 12:00
lasts: 1h
settle: 2m

rate: 50
population: {couples: 500, suppliers: 200, integrations: [1, 3], clients: 3000}
mix:
  timeline.updated: 25
  client.message: 20
  guest_count.changed: 20
  setup.changed: 10
  capacity.changed: 5
  wedding.date_changed: 10
  form.submitted: 10

edges:
  - {about: an edge dies, at: Mon 02:00, back: Mon 02:30}
  - {about: an edge dies again, at: Mon 08:00, back: Mon 08:30}

vendors:
  studiocloud:
    latency: {p50: 60ms, p99: 800ms}
    faults:
      - {about: occasionally responds with 503, from: Mon 00:00, to: Mon 12:00, share: 0.02, status: 503}
      - {about: maintenance, from: Mon 03:00, to: Mon 04:00, status: 503, retryAfter: 5s}
  irisworks:
    latency: {p50: 80ms, p99: 1s}
    faults:
      - {about: hangs, from: Mon 05:00, to: Mon 05:20, hang: true}
  shootq:
    latency: {p50: 120ms, p99: 1500ms}
    faults:
      - {about: resets connections, from: Mon 01:00, to: Mon 11:00, share: 0.05, reset: true}
  venuemaster:
    latency: {p50: 40ms, p99: 400ms}
    faults:
      - {about: is down, from: Mon 06:00, to: Mon 07:00, status: 502}
  partyrental: {latency: {p50: 50ms, p99: 500ms}}
  eventplanning: {latency: {p50: 50ms, p99: 500ms}}
  slack:
    latency: {p50: 70ms, p99: 600ms}
    faults:
      - {about: too many requests, from: Mon 09:00, to: Mon 09:30, share: 0.5, status: 429, retryAfter: 2s}
  whatsapp: {latency: {p50: 90ms, p99: 900ms}, perRecipient: 500ms}
  email: {latency: {p50: 60ms, p99: 700ms}}
  webhook: {latency: {p50: 30ms, p99: 300ms}}

thresholds: {success: 0.999, acceptP99: 1s, liveP99: 1s, back: 10s}
