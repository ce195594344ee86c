about: Three times the capacity, and then half of it, while today's weddings change.
lasts: 15s
settle: 1m

surge:
  times: 3           # the offered rate, relative to the measured capacity
  weddings: 600      # each has 15 suppliers with webhooks
  latency: 0s        # the webhooks' response time
  recoverWithin: 3m  # the backlog must be gone this long after the surge

thresholds: {success: 0.999, delivered: 0.8, urgentInTime: 0.99}
