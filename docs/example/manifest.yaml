# Sends the participants' states and the changes of facts to the product. Apply it with: wedsync apply -f manifest.yaml
integrations:
  - id: product
    vendor: webhook
    category: product
    everybody: true
    settings: {url: https://app.example.com/hooks/wedsync}
    secrets: {signing: whsec_...}
mappings:
  - id: answers
    pattern: wedsync:planner:**
    types: [wedding.participant_changed]
    targets: [{integration: product}]
  - id: facts
    pattern: couple:updates:*
    targets: [{integration: product}]
  - id: facts-by-wedding
    pattern: wedding:updates:*
    targets: [{integration: product}]
