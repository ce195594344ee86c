# Posts a supplier's messages in a Microsoft Teams channel.
# In the channel's Workflows, choose the template that posts when a webhook request is received.
# Copy its URL to url, and put the value of its parameter sig in TEAMS_SIG.
# The body uses a RichTextBlock, because that does not interpret Markdown.
integrations:
  - id: teams
    name: Microsoft Teams
    vendor: webhook
    category: project-management
    owner: {supplierId: "42"}
    settings:
      url: https://default0a1b.2c.environment.api.powerplatform.com/powerautomate/automations/direct/workflows/3d4e/triggers/manual/paths/invoke?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig={secret}
      body: |
        {"type": "message", "attachments": [{
          "contentType": "application/vnd.microsoft.card.adaptive",
          "content": {"type": "AdaptiveCard", "version": "1.4", "body":
            map(filter(split(message.text, "\n"), # != ""), {{"type": "RichTextBlock", "inlines": [{"type": "TextRun", "text": #}]}}),
            "actions": message.link == "" ? [] : [{"type": "Action.OpenUrl", "title": "Open", "url": message.link}]}
        }]}
      pause: response.error.code == "WorkflowTriggerIsNotEnabled"
      signature: none
    secrets: {url_secret: {env: TEAMS_SIG}}
