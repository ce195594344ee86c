package main

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// These tests run the manual's examples that are not sh blocks, and that therefore need some code around them.

// embedAndPublish has the Go blocks of docs/build/embedding.md and docs/build/api.md.
func embedAndPublish(ctx context.Context, dir string) error {
	n, err := node.Start(ctx, node.Config{
		Data:       dir,
		HTTP:       node.HTTPConfig{Addr: "127.0.0.1:0"},
		ClickHouse: node.ClickHouseConfig{DSN: node.ClickHouseOff},
	})
	if err != nil {
		return err
	}
	defer n.Close()

	url, key := n.URL(), n.APIKey().Reveal()
	c, err := client.New(client.Config{URL: url, Key: key})
	if err != nil {
		return err
	}
	_, err = c.Publish(ctx, client.Event{
		Channels: []string{"couple:updates:c1", "supplier:dashboard:42"},
		Type:     "timeline.updated",
		Payload:  map[string]any{"coupleId": "c1", "ceremonyTime": "2030-06-15T16:00:00+02:00"},
	})
	return err
}

func TestTheManualsGoSnippetsRun(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	testkit.Integration(t)
	source, err := os.ReadFile("snippets_doc_test.go")
	if err != nil {
		t.Fatal(err)
	}
	unindented := strings.ReplaceAll(string(source), "\n\t", "\n")
	for _, page := range []string{"build/embedding.md", "build/api.md"} {
		if block := readDocument(t, page).blocks["go"][0]; !strings.Contains(unindented, block) {
			t.Errorf("%s shows other code than embedAndPublish:\n%s", page, block)
		}
	}
	if err := embedAndPublish(t.Context(), t.TempDir()); err != nil {
		t.Error(err)
	}
}

// hereDocument returns a shell command that reads a text from its standard input.
func hereDocument(command, text string) string { return command + " <<'END'\n" + text + "END\n" }

const (
	startInShell = "wedsync serve --set delivery.allowPrivate=127.0.0.0/8 --ready-file ready >node.log 2>&1 &\nuntil [ -s ready ]; do sleep 0.1; done\n"
	stopInShell  = "kill %1; wait\n"
)

func TestTheManualsSettingsAndBodiesAreAccepted(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	templates := strings.ReplaceAll(readDocument(t, "integrate/messaging.md").blocks["yaml"][0], "\n ", "\n       ")
	manifest := `mappings: [{id: all, pattern: "couple:updates:*", targets: [{integration: whatsapp}]}]
integrations:
  - id: florist
    vendor: webhook
    category: florist
    everybody: true
    channel: orders:{coupleId}
    settings: {verify_header: X-Signature}
    secrets: {webhook: the-senders-secret}
  - id: whatsapp
    vendor: whatsapp
    secrets: {access_token: the-token}
    settings:
      base_url: http://127.0.0.1:9102
      phone_number_id: "106540352242922"
      to: "+33612345678"
      ` + templates
	checkDocCommands(t, []docCommand{
		{
			command: hereDocument("cat >portal.yaml", readDocument(t, "build/portal.md").blocks["yaml"][0]) + "wedsync config check -c portal.yaml | grep ^valid",
			output:  []string{"valid: ..."},
		},
		{command: startInShell + hereDocument("wedsync apply --yes -f - >/dev/null", manifest)},
		{
			command: `wedsync integrations preview whatsapp couple:updates:c1 timeline.updated '{"coupleId": "c1", "venue": "Old Mill"}' |
				grep -oE 'wedding_change|quick_reply|"url"'`,
			output: []string{"wedding_change", `"url"`}, // a preview has no confirmation link, so the quick replies get no parameters
		},
		{
			command: hereDocument("cat >body", readDocument(t, "integrate/webhook.md").blocks["json"][1]) +
				`signature=$(openssl dgst -sha256 -hmac the-senders-secret -r body | cut -d' ' -f1)
				curl -s -o /dev/null http://127.0.0.1:8080/api/webhooks/webhook/florist -H "X-Signature: $signature" --json @body
				wedsync tail --no-follow orders:c1`,
			output: []string{`... florist.order_shipped webhook:florist {"coupleId":"c1"}`},
		},
		{command: stopInShell},
	})
}

// The test follows "Connect your tables". It passes the output of the first command to the database itself, because "make deps" has no psql.
func TestTheManualsStepsConnectADatabase(t *testing.T) {
	t.Parallel()
	db := startPostgres(t)
	db.exec(testkit.NextYear(`CREATE TABLE weddings (id text PRIMARY KEY, couple text, ceremony_time timestamptz, time_zone text);
		CREATE TABLE bookings (wedding_id text, supplier_id bigint, role text);
		INSERT INTO weddings VALUES ('w1', 'Ana & Ben', 'YYYY-06-15T14:00:00Z', 'Europe/Berlin')`))
	page := readDocument(t, "build/database.md")
	printSchema, _, _ := strings.Cut(strings.TrimPrefix(page.blocks["console"][0], "$ "), " | psql ")
	db.exec(newShell(t).run(printSchema))
	for _, step := range page.blocks["sql"][:3] {
		db.exec(step)
	}
	serve := regexp.MustCompile(`postgres://[^']+`).ReplaceAllLiteralString(strings.Trim(page.blocks["console"][1], "$ \n"), db.nodeDSN())
	checkDocCommands(t, []docCommand{
		{command: serve + " --ready-file ready >node.log 2>&1 &\nuntil [ -s ready ]; do sleep 0.1; done"},
		{
			command: "until wedsync outbox diff >/dev/null 2>&1; do sleep 0.1; done; wedsync weddings show w1 | grep ^start",
			output:  []string{testkit.NextYear("start YYYY-06-15T16:00:00+02:00 ...")},
		},
		{command: stopInShell},
	})
}

// The script starts a node as the section "Tests" shows, and runs the README's other examples against it.
func TestTheJavaScriptReadmeRuns(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	readme := readDocument(t, "../edge/client/js/README.md")
	example := func(language, part string) string {
		for _, block := range readme.blocks[language] {
			if strings.Contains(block, part) {
				return regexp.MustCompile(`(?m)^import .*\n`).ReplaceAllString(block, "")
			}
		}
		t.Fatalf("no example has %q", part)
		return ""
	}
	local := strings.NewReplacer(
		"'https://wedsync.example.com'", "node.url",
		"process.env.WEDSYNC_KEY", "node.key",
		"'https://live.example.com", "node.url + '",
		"'wss://live.example.com", "node.url.replace('http', 'ws') + '",
	)
	script := `import { clientToken, Wedsync } from '@wedsync/client'
import { startNode } from '@wedsync/client/testing'
import { Centrifuge } from 'centrifuge'
let stop
const t = { after: (f) => { stop = f } }
` + example("js", "startNode()") + `try {
` + local.Replace(example("js", "wedsync.publish(")) + `console.log('settled', settled)
await wedsync.call('PATCH', '/api/agencies/{id}', { path: { id: 'linden' }, body: { name: 'Linden' } })
` + example("ts", "wedsync.call(") + `console.log(agency.name)
const getToken = () => clientToken(node.tokenKey, { sub: 'u1' })
` + local.Replace(example("js", "emulationEndpoint")) + `client.connect()
await client.ready()
console.log(client.state)
client.disconnect()
} finally { await stop() }
`
	checkDocCommands(t, []docCommand{{
		command: hereDocument("cat >readme.mts", script) + "node --no-webstorage --no-warnings readme.mts",
		output:  []string{"settled true", "Linden", "connected"},
	}})
}
