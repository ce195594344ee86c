# Keeps one entry for each wedding in a supplier's CalDAV calendar, with her own hours and items.
# The calendar must exist. Set url to its address, and CALDAV_LOGIN to user:password.
# Each change replaces the whole entry, including what the supplier has typed into it.
integrations:
  - id: caldav
    name: CalDAV calendar
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://dav.example.com/lea/weddings/{weddingId}.ics
      method: PUT
      removal: delete
      signature: none
      headers: {Content-Type: text/calendar; charset=utf-8}
      body: |
        let utc = "20060102T150405Z";
        let form = calendar?.allDay == true ? ";VALUE=DATE:20060102" : ":" + utc;
        let mark = wedding.status == "planned" ? "" : "[" + wedding.status + "] ";
        calendar == nil ? nil : join(flatten([
          "BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:wedsync", "BEGIN:VEVENT",
          "DTSTAMP:" + occurredAt.UTC().Format(utc),
          "DTSTART" + calendar.start.Format(form), "DTEND" + calendar.end.Format(form),
          "STATUS:" + (mark == "" ? "CONFIRMED" : "CANCELLED"),
          map([
            "UID:wedsync-" + wedding.id, "SUMMARY:" + mark + (wedding.couple ?? wedding.id),
            "LOCATION:" + calendar.place, "DESCRIPTION:" + calendar.agenda
          ], # | replace(`\`, `\\`) | replace(",", `\,`) | replace(";", `\;`) | replace("\r", "") | replace("\n", `\n`)),
          "END:VEVENT", "END:VCALENDAR", ""
        ]), "\r\n")
    secrets: {basic_auth: {env: CALDAV_LOGIN}}
