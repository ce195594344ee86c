# Posts a supplier's messages in a Google Chat space.
# Add a webhook in the space's "Apps & integrations". Copy its URL to url, and put the value of its parameter token in GOOGLE_CHAT_TOKEN.
integrations:
  - id: google-chat
    name: Google Chat
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://chat.googleapis.com/v1/spaces/AAAA/messages?key=abc&token={secret}
      body: |
        let link = replace(message.link, "&", "&amp;");
        let text = trimSuffix(message.text, message.link) | replace("&", "&amp;") | replace("<", "&lt;") | replace("\n", "<br>");
        let html = text + (link == "" ? "" : '<a href="' + link + '">' + link + "</a>");
        {"fallbackText": replace(message.subject, "<", "‹"),
         "cardsV2": [{"cardId": "news", "card": {"sections": [{"widgets": [{"textParagraph": {"text": html}}]}]}}]}
      signature: none
    secrets: {url_secret: {env: GOOGLE_CHAT_TOKEN}}
    limits: {perSecond: 1}
