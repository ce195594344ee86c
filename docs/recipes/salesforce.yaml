# Keeps one Wedding__c record for each wedding in Salesforce.
# Create the object, with Key__c as a unique external ID and the body's fields as text.
# Enable the client credentials flow of an external client app. Replace the host and client_id, and put the app's secret in
# SALESFORCE_CLIENT_SECRET.
integrations:
  - id: salesforce
    name: Salesforce
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://example.my.salesforce.com/services/data/v65.0/sobjects/Wedding__c/Key__c/{weddingId}
      method: PATCH
      token_url: https://example.my.salesforce.com/services/oauth2/token
      client_id: 3MVG9abc
      retry: status >= 400 and any(response, .errorCode == "UNABLE_TO_LOCK_ROW")
      pause: status == 400 and any(response, .errorCode == "INVALID_FIELD")
      body: |
        {"Status__c": wedding.status, "Couple__c": known.couple ? wedding.couple : omit,
         "Start__c": known.start ? wedding.start : omit, "Place__c": known.place ? wedding.place : omit}
      signature: none
    secrets: {client_secret: {env: SALESFORCE_CLIENT_SECRET}}
