# Keeps one page for each wedding in a Notion database. A change restores a page from the trash.
# Create the properties that the body names, share the database with your connection, and put its token in NOTION_TOKEN.
# Replace 0a1b2c3d with the ID of the database's data source, in lookup_url and in the body.
integrations:
  - id: notion
    name: Notion
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://api.notion.com/v1/pages
      record_url: https://api.notion.com/v1/pages/{recordId}
      lookup_url: https://api.notion.com/v1/data_sources/0a1b2c3d/query
      lookup_method: POST
      lookup: '{"filter": {"property": "Wedding", "rich_text": {"equals": weddingId}}}'
      lookup_id: response.results | map(.id)
      headers: {Notion-Version: "2026-03-11"}
      pause: response.code == "validation_error" and response.message matches "^[^:]*(not a|no|find) property"
      body: |
        let properties = {
          "Status": {"select": {"name": wedding.status}},
          "Wedding": {"rich_text": [{"text": {"content": wedding.id}}]},
          "Name": known.couple or recordId == "" ? {"title": [{"text": {"content": wedding.couple ?? wedding.id}}]} : omit,
          "Place": known.place ? {"rich_text": [{"text": {"content": wedding.place ?? ""}}]} : omit,
          "Start": known.start ? {"date": wedding.start == nil ? nil : {"start": wedding.start}} : omit
        };
        recordId == "" ? {"properties": properties, "parent": {"data_source_id": "0a1b2c3d"}} : {"properties": properties, "in_trash": false}
      signature: none
    secrets: {bearer_token: {env: NOTION_TOKEN}}
    limits: {perSecond: 1}
