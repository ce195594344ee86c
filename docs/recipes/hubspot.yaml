# Keeps one deal for each wedding in HubSpot.
# Create the deal properties wedding_id (with unique values), wedding_status, wedding_start and wedding_place, as text.
# Replace contractsent with the ID of your stage for new deals. HUBSPOT_TOKEN needs the scope crm.objects.deals.write.
integrations:
  - id: hubspot
    name: HubSpot
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://api.hubapi.com/crm/objects/2026-03/0-3/batch/upsert
      success: status != 207
      retry: "status == 423 ? 2 : status == 477"
      pause: status == 400 and any(response.errors, .code == "PROPERTY_DOESNT_EXIST")
      body: |
        {"inputs": [{"idProperty": "wedding_id", "id": wedding.id, "properties": {
          "wedding_status": wedding.status,
          "dealstage": firstWrite ? "contractsent" : omit,
          "dealname": known.couple or firstWrite ? (wedding.couple ?? wedding.id) : omit,
          "wedding_start": known.start ? (wedding.start ?? "") : omit,
          "wedding_place": known.place ? (wedding.place ?? "") : omit
        }}]}
      signature: none
    secrets: {bearer_token: {env: HUBSPOT_TOKEN}}
