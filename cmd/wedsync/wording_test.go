package main

import (
	"strings"
	"testing"
)

const menuMessage = `eventTypes:
  - name: menu.chosen
    title: Menu chosen
    example: {coupleId: c1, formId: f7, menu: {starter: Soup, main: Risotto}, allergies: [nuts, gluten]}
    message:
      subject: 'couple + " have chosen their menu"'
      text: |
        "Main course: " + payload.menu.main + "\nAllergies: " + join(payload.allergies ?? ["none"], ", ")
      link: '"https://app.example.com/forms/" + payload.formId'
      languages:
        de:
          subject: 'couple + " haben ihr Menü gewählt"'
          text: |
            "Hauptgang: " + payload.menu.main + "\nAllergien: " + join(payload.allergies ?? ["keine"], ", ")
`

// A declared message is applied, previewed and exported, and reaches each chat of a participant.
func TestADeclaredMessageReachesTheChats(t *testing.T) {
	t.Parallel()
	p, systems := newProduct(t), startRecipeSystems(t)
	wantChats := func(payload string, parts ...string) {
		t.Helper()
		for _, chat := range recipeChats {
			systems.takeShown(chat)
		}
		p.node.Do(func() { p.do("publish", "supplier:dashboard:42", "menu.chosen", payload) })
		p.node.Flush()
		for _, chat := range recipeChats {
			p.wantOne(chat, systems.takeShown(chat), parts...)
		}
	}
	for _, chat := range recipeChats {
		text, _, _ := strings.Cut(readRecipe(t, chat, systems.url, recipeSecret), "    limits:")
		p.do("apply", "-y", "-f", p.manifest(text))
	}
	p.book()

	const form = `{"coupleId":"c1","formId":"f7","menu":{"starter":"Soup","main":"Risotto"},"allergies":["nuts","gluten"]}`
	wantChats(form, "Menu chosen: Nora & Sam\nForm id: f7\nMenu / Starter: Soup\nMenu / Main: Risotto\nAllergies: nuts, gluten")
	wantChats(`{"coupleId":"c1","venue":"Church","guestCount":2}`, "Church\nGuests: 2")

	p.do("apply", "-y", "-f", p.manifest(menuMessage))
	p.wantPrinted("integrations preview telegram supplier:dashboard:42 menu.chosen", "c1 have chosen their menu", "Allergies: nuts, gluten", "!default wording")
	p.wantPrinted(`integrations preview telegram supplier:dashboard:42 menu.chosen {"formId":"f7"}`, "the default wording replaces message.text")
	exported := p.run("export").out
	_, types, _ := strings.Cut(exported, "eventTypes:")
	p.wantPrinted("apply --dry-run -f "+p.manifest("eventTypes:"+types), "1 unchanged")
	p.wantOne("export", []string{exported}, "haben ihr Menü gewählt")
	p.wantPrinted("apply -y -f "+p.manifest(strings.Replace(menuMessage, "payload.formId", "payload.form", 1)), "line 9", "payload.form", "the example")

	const link = "https://app.example.com/forms/f_7-a"
	wantChats(`{"coupleId":"c1","formId":"f_7-a","menu":{"main":"*Fish* & _rice_"}}`, "Nora & Sam have chosen their menu", "*Fish* & _rice_\nAllergies: none", link)
	wantChats(`{"coupleId":"c1","formId":"f_7-a","menu":{"main":"`+strings.Repeat("fish ", 600)+`"}}`, "(shortened)\n"+link)
	wantChats(`{"coupleId":"c1","dish":"Soup"}`, "have chosen their menu", "Dish: Soup", "!https")
}
