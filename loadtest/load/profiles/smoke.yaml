about: A short run that exercises every feature.
begins: Sat 10:00
ends: Sat 11:00
lasts: 10s
settle: 40s

rate: 20
curve:
  - {at: Sat 10:00, times: 1}
  - {at: Sat 10:30, times: 2}
  - {at: Sat 11:00, times: 1}

population: {couples: 20, suppliers: 15, integrations: [1, 4], clients: 60}
mix:
  timeline.updated: 30
  client.message: 20
  guest_count.changed: 20
  setup.changed: 10
  capacity.changed: 10
  wedding.date_changed: 5
  form.submitted: 5

storms:
  - {about: a shower, at: Sat 10:20, weddings: 10}
edges:
  - {about: an edge dies, at: Sat 10:40, back: Sat 10:45}

vendors:
  studiocloud:
    latency: {p50: 20ms, p99: 200ms}
    faults:
      - {about: responds with 503, from: Sat 10:15, to: Sat 10:25, status: 503}
  slack:
    latency: {p50: 20ms, p99: 100ms}
    perSecond: 50
    faults:
      - {about: too many requests, from: Sat 10:30, to: Sat 10:35, status: 429, retryAfter: 1s}
  whatsapp:
    latency: {p50: 30ms, p99: 300ms}
    perRecipient: 20ms
  venuemaster:
    faults:
      - {about: resets connections, from: Sat 10:30, to: Sat 10:40, share: 0.5, reset: true}

nodes:
  delivery.retryWaits: 100ms,200ms,400ms
  delivery.breakerWait: 500ms
  delivery.breakerMaxWait: 2s

thresholds: {success: 0.999}
