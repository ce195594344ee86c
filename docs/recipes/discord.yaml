# Posts a supplier's messages in a Discord channel.
# Create a webhook for the channel. Replace 1234 with its ID, and put the last part of its URL in DISCORD_TOKEN.
# Keep /v10 in the URL, or Discord states its rate limits in another unit.
integrations:
  - id: discord
    name: Discord
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://discord.com/api/v10/webhooks/1234/{secret}?wait=true
      body: |
        let text = reduce(split("\\*_~`|<>[]#-", ""), replace(#acc, #, "\\" + #), trimSuffix(message.text, message.link));
        {"embeds": [{"description": text + message.link}], "allowed_mentions": {"parse": []}}
      pause: response.code == 10015 # Unknown Webhook
      signature: none
    secrets: {url_secret: {env: DISCORD_TOKEN}}
