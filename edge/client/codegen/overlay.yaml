# Adapts the OpenAPI document to Go. If a generated name or type changes, pin the released one here.
overlay: 1.0.0
info:
  title: wedsync for Go
  version: 1.0.0
actions:
  - description: Enumerations are plain strings, so that a new value cannot rename a constant.
    target: $..[?@.enum].enum
    remove: true
  - description: Sequence numbers, versions and counters.
    target: $..[?@.format == 'int64' && @.minimum == 0 && !@.maximum]
    update: { x-go-type: uint64 }
  - description: A parameter needs a pointer if 0 or false differs from its default.
    target: $.paths.*.*.parameters[?@.name == 'days' || @.name == 'notify' || @.name == 'after' && @.schema.type == 'integer']
    update: { x-go-type-skip-optional-pointer: false }
  - target: $.paths.*.*.parameters[?@.name == 'notify'].schema
    update: { type: boolean }

  - description: In a patch, null differs from a missing field.
    target: $.components.schemas['WeddingPatch', 'ItemPatch', 'SettingsPatch'].properties[?@.type[0] == 'string']
    update: { x-go-type: "Nullable[string]" }
  - target: $.components.schemas['WeddingPatch', 'ItemPatch', 'SettingsPatch'].properties[?@.type[0] == 'integer']
    update: { x-go-type: "Nullable[int]" }
  - target: $.components.schemas['WeddingPatch', 'ItemPatch', 'SettingsPatch'].properties[?@.type[0] == 'boolean']
    update: { x-go-type: "Nullable[bool]" }
  - target: $.components.schemas['WeddingPatch', 'ItemPatch', 'SettingsPatch'].properties[?@.type[0] == 'array']
    update: { x-go-type: "Nullable[[]string]" }
  - target: $.components.schemas.WeddingPatch.properties.schedule
    update: { x-go-type: "Nullable[[]any]" }
  - target: $.components.schemas.SettingsPatch.properties.factOwners
    update: { x-go-type: "Nullable[map[string]string]" }
  - target: $.components.schemas['WeddingPatch', 'SchedulePatch'].properties.items
    update: { x-go-type: "map[string]*ItemPatch" }

  - description: Go has no unions. A list can express everything that a single event can.
    target: $.paths['/api/events'].post..[?@.oneOf].oneOf
    remove: true
  - target: $.paths['/api/events'].post.requestBody.content.*.schema
    update: { $ref: "#/components/schemas/NewEvents" }
  - target: $.paths['/api/events'].post.responses['200', '202'].content.*.schema
    update: { $ref: "#/components/schemas/PublishResults" }
  - target: $.components.schemas['NewEvent', 'Publication'].properties.weddingId
    update: { x-go-type: string }

  - description: One type describes a remark in a row and in the list.
    target: $.components.schemas.ListedRemark.required[?@ == 'row' || @ == 'name']
    remove: true
  - target: $.components.schemas.WeddingRow.properties.remarks
    update: { x-go-type: "[]Remark" }

  - description: A field would otherwise get the name of its renamed type.
    target: $.components.schemas.*.properties[?@['$ref']]
    update: { x-go-name: false }

  - description: The names and types of the released package.
    target: $.components.schemas
    update:
      Attempt: { description: is one call to the vendor. }
      ChangedFact: { x-go-name: FactChange, description: is an entry in a wedding's history. }
      Contact: { description: "is a person or a business, with the addresses at which they are reached." }
      ContactAddress: { description: is one of a contact's addresses. }
      ContactChange:
        description: lists the fields of a contact to change. A nil field keeps its value, and an empty value clears it.
        properties:
          addresses: { x-go-type-skip-optional-pointer: true }
          revision:
            type: integer
            description: is sent as If-Match by Client.ChangeContact, unless it is 0.
            x-go-type: uint64
            x-go-json-ignore: true
      Field: { description: describes one invalid field of a request. }
      FoundWedding: { x-go-name: ListedWedding, description: is a wedding in a list. }
      Hours: { x-go-name: QuietHours, description: is a daily period in which a contact gets only cancellations and date changes. }
      ListedRemark: { x-go-name: Remark, description: "is a comment on an answer, or a reply in words." }
      NewAddress: { description: is a participant's correct address. }
      NewEvent: { x-go-name: Event, description: is an event for one or several channels. }
      NotifiedRecipient: { x-go-name: Notified, description: is a delivery that a change would cause. }
      PageContact: { x-go-name: ContactPage }
      PageFoundWedding: { x-go-name: WeddingPage }
      Participant: { description: "is a supplier who works on a wedding, and may therefore see and change it." }
      PhoneAnswer: { description: is an answer that the planner records for a person. The zero value confirms the current facts. }
      Place: { description: is an event's position on one channel. }
      Problem: { description: is an error response from the API (RFC 9457). A node lists all error codes at /api/problems. }
      Progress: { x-go-name: Delivery, description: is the status of an event's delivery to one integration and recipient. }
      PublishResult: { x-go-name: Result, description: is the outcome of publishing one event of a batch. }
      Recipients: { description: "says who has which of a wedding's facts. It is also the payload on wedsync:recipients:{id}." }
      RemarksRead: { x-go-name: RemarkSelection, description: selects the remarks to mark as read. The zero value selects all. }
      Twin: { description: "is another wedding that may be the same one, entered twice." }
      WeddingAnswer: { x-go-name: Answer, description: is a person's response to a wedding's facts. }
      WeddingBooking: { x-go-name: Booking, description: is a supplier's engagement for a wedding. }
      WeddingClash: { x-go-name: Clash, description: is another wedding that a participant works at on one of the same days. }
      WeddingConflict: { x-go-name: Conflict, description: is a disagreement about a fact. }
      WeddingDelay: { x-go-name: Delay, description: says how late a wedding's day runs. }
      WeddingFactView:
        x-go-name: Fact
        description: holds the origin and the previous value of one fact.
        properties:
          value: { x-go-type: json.RawMessage }
          previous: { x-go-type: json.RawMessage }
      WeddingDifference: { x-go-name: ReviewChange, description: is an old and a new value. }
      WeddingFinding: { x-go-name: Finding, description: is something about a wedding that needs the planner's attention. }
      WeddingGap: { x-go-name: Gap, description: "is a period whose changes and answers were lost, because a backup was restored." }
      WeddingMethod: { x-go-name: ContactMethod, description: is a way to reach a person or a system. }
      WeddingPreflight: { x-go-name: Preflight, description: lists what needs attention before the upcoming weddings. }
      WeddingPreflightDay: { x-go-name: PreflightDay, description: sums up the weddings of one local date. }
      WeddingProblem: { x-go-name: FactProblem, description: is something wrong with a wedding's data. }
      WeddingPublished: { x-go-name: WeddingEvent, description: is an event that a change published on one channel. }
      WeddingReadiness: { x-go-name: Readiness, description: says whether everybody is ready for one wedding. }
      WeddingReviewRow: { x-go-name: ReviewRow, description: is what a change means for one supplier. }
      WeddingRow: { x-go-name: Recipient, description: "is a participant, another person or a system." }
      WeddingRunSheet: { x-go-name: RunSheet, description: holds a wedding's items with their current times., required: [items, delay] }
      WeddingScheduleWarning: { x-go-name: ScheduleWarning, description: says that something in a schedule does not fit. }
      WeddingScheduledItem: { x-go-name: Item, description: is an entry of a wedding's schedule. An item that was read can be written back. }
      WeddingView:
        x-go-name: Wedding
        description: holds a wedding's current facts. It is also the payload on wedsync:wedding:{id}.
        properties:
          coupleIds: { x-go-name: CoupleIDs }
          schedule: { x-go-type: json.RawMessage }

  - description: The schemas whose names are taken, or say too little in Go.
    target: $.components.schemas
    update:
      AgencyData: { properties: { weddingIds: { x-go-name: WeddingIDs } } }
      Delivery: { x-go-name: StoredDelivery }
      Description: { x-go-name: Vendor }
      Event: { x-go-name: StoredEvent, properties: { payload: { x-go-type: json.RawMessage } } }
      Fact: { x-go-name: StoredFact }
      Followed: { x-go-name: Receipt }
      Kind: { x-go-name: ProblemKind }
      OfWedding: { x-go-name: DataCounts }
      QuietHours: { x-go-name: ZonedQuietHours }
      Status: { x-go-name: LogStatus }
      Type: { x-go-name: EventType }
