# Keeps one row for each wedding in an Airtable table.
# Create the fields ID, Status, Couple, Start and Place, and set the base and the table in url.
# AIRTABLE_TOKEN needs the scope data.records:write.
integrations:
  - id: airtable
    name: Airtable
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://api.airtable.com/v0/app0a1b2c/Weddings
      method: PATCH
      retry: "status == 429 ? 30 : false"
      pause: response.error.type == "UNKNOWN_FIELD_NAME"
      body: |
        {"performUpsert": {"fieldsToMergeOn": ["ID"]}, "typecast": true, "records": [{"fields": {
          "ID": wedding.id, "Status": wedding.status, "Couple": known.couple ? wedding.couple : omit,
          "Start": known.start ? wedding.start : omit, "Place": known.place ? wedding.place : omit
        }}]}
      signature: none
    secrets: {bearer_token: {env: AIRTABLE_TOKEN}}
    limits: {perSecond: 4}
