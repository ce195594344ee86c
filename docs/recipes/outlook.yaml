# Keeps one entry for each wedding in a supplier's Outlook calendar, with her own hours and items.
# Register an app in Microsoft Entra with the application permission Calendars.ReadWrite, and limit it to the mailbox.
# Replace lea@example.com, the tenant in token_url and client_id, and put the app's secret in OUTLOOK_CLIENT_SECRET.
integrations:
  - id: outlook
    name: Outlook calendar
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://graph.microsoft.com/v1.0/users/lea@example.com/events
      record_url: https://graph.microsoft.com/v1.0/users/lea@example.com/events/{recordId}
      lookup_url: https://graph.microsoft.com/v1.0/users/lea@example.com/events?$select=id
      lookup: |
        {"$filter": "singleValueExtendedProperties/Any(p: p/id eq 'String {8c1f5e52-7d0b-4a39-9e46-3b2a6f0d71c4} Name wedsync'"
          + " and p/value eq '" + replace(weddingId, "'", "''") + "')"}
      lookup_id: response.value | map(.id)
      removal: delete
      token_url: https://login.microsoftonline.com/example.com/oauth2/v2.0/token
      client_id: 00001111-aaaa-2222-bbbb-3333cccc4444
      scope: https://graph.microsoft.com/.default
      headers: {Prefer: IdType="ImmutableId"}
      body: |
        let utc = "2006-01-02T15:04:05";
        calendar == nil ? nil : {
          "transactionId": recordId == "" ? wedding.id + " " + id : omit,
          "subject": (wedding.status == "planned" ? "" : "[" + wedding.status + "] ") + (wedding.couple ?? wedding.id),
          "start": {"timeZone": "UTC", "dateTime": calendar.start.Format(utc)},
          "end": {"timeZone": "UTC", "dateTime": calendar.end.Format(utc)},
          "isAllDay": calendar.allDay, "showAs": wedding.status == "planned" ? "busy" : "free",
          "location": known.place or calendar.place != "" ? {"displayName": calendar.place} : omit,
          "body": known.schedule ? {"contentType": "text", "content": calendar.agenda} : omit,
          "singleValueExtendedProperties": [{"id": "String {8c1f5e52-7d0b-4a39-9e46-3b2a6f0d71c4} Name wedsync", "value": wedding.id}]
        }
      signature: none
    secrets: {client_secret: {env: OUTLOOK_CLIENT_SECRET}}
