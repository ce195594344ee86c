# Posts a supplier's messages in a Telegram chat.
# Create a bot with BotFather, add it to the chat, and put its token in TELEGRAM_TOKEN. Set chat_id in the body.
integrations:
  - id: telegram
    name: Telegram
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://api.telegram.org/bot{secret}/sendMessage
      body: '{"chat_id": -1001234567890, "text": trimSuffix(message.text, message.link) + message.link}'
      retry: response.parameters?.retry_after
      pause: |
        let moved = response.parameters?.migrate_to_chat_id;
        moved != nil ? "the group has a new ID; set chat_id in the body to " + string(moved) : false
      signature: none
    secrets: {url_secret: {env: TELEGRAM_TOKEN}}
    limits: {perSecond: 0.3}
