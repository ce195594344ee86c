about: Ten thousand clients, and an edge that dies twice.
begins: Sat 12:00
ends: Sat 13:00
lasts: 1m
settle: 1m

rate: 50
population: {couples: 500, suppliers: 200, integrations: [0, 1], clients: 10000}
mix:
  timeline.updated: 10
  guest_count.changed: 30
  setup.changed: 30
  wedding.date_changed: 20
  form.submitted: 10

storms:
  - {about: a thunderstorm moves 500 ceremonies, at: Sat 12:30, weddings: 500}
edges:
  - {about: an edge dies, at: Sat 12:15, back: Sat 12:30}
  - {about: it dies again, at: Sat 12:45, back: Sat 12:50}

vendors:
  slack: {perSecond: 20}
  whatsapp: {perRecipient: 50ms}

# The requirement is that all clients reconnect within 10 s. Two idle cores, shared with the load and vendors,
# need 3 s.
thresholds: {success: 0.999, acceptP99: 5s, liveP99: 5s, back: 10s}
