package main

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/outbox"
)

func TestOutboxSchemaKeepsOldRowsAndStaysPrivate(t *testing.T) {
	t.Parallel()
	db := startPostgres(t)
	table, _, _ := strings.Cut(outbox.Schema, "CREATE INDEX IF NOT EXISTS outbox_changes") // all that earlier releases had
	db.exec(table)
	db.exec(insertEvent, numberedEvent(1, "a:1"))
	db.exec(`CREATE ROLE anon; CREATE ROLE authenticated;
		ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO anon, authenticated;
		ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon, authenticated`)
	db.exec(outbox.Schema)
	db.exec(outbox.Schema)
	if got := db.value(`SELECT pending FROM wedsync.progress`); got != "1" {
		t.Errorf("%s rows are left", got)
	}
	open := db.value(`SELECT string_agg(proname, ' ') FROM pg_proc, unnest('{anon,authenticated}'::text[]) role
		WHERE pronamespace = 'wedsync'::regnamespace
		AND (has_function_privilege(role, oid, 'EXECUTE') AND proname NOT LIKE 'node%'
			OR has_schema_privilege(role, 'wedsync', 'USAGE') OR has_table_privilege(role, 'wedsync.progress', 'SELECT'))`)
	if open != "" {
		t.Errorf("a user's role can reach %s", open)
	}

	db.exec(`CREATE TABLE "Our items" (t int, "schlüssel\n" text, wedding int); INSERT INTO "Our items" VALUES (1, 'a', 7), (2, 'b', NULL)`)
	const trigger = `CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE ON "Our items" FOR EACH ROW EXECUTE FUNCTION wedsync.mirror`
	for arguments, want := range map[string]string{
		`('task', '{"id": "t"}')`:                        `"task" is not a kind`,
		`('item', '{"id": "t"}')`:                        "needs a column for each of {wedding,id}",
		`('item', '{"id": "id", "wedding": "wedding"}')`: `has no column "id"`,
		`('item')`: "a kind and the columns",
	} {
		db.exec(trigger + arguments + `; UPDATE "Our items" SET t = t`)
		if err := db.try(`SELECT wedsync.first_load()`); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", arguments, err, want)
		}
	}
	db.exec(trigger + `('item', '{"id": "schlüssel\\n", "wedding": "wedding"}'); SELECT wedsync.first_load(); UPDATE "Our items" SET wedding = 8`)
	writes := db.value(`SELECT string_agg(concat_ws(' ', event ->> 'operation', event ->> 'wedding', event ->> 'id', event ->> 'quiet'), ', ' ORDER BY seq)
		FROM wedsync.outbox WHERE event ->> 'operation' <> 'check'`)
	if want := "set_item 7 a true, remove_item 7 a false, set_item 8 a false, set_item 8 b false"; writes != want {
		t.Errorf("the writes are %s, want %s", writes, want)
	}
}

func TestOutboxTakesSupabasesConnectionStrings(t *testing.T) {
	t.Parallel()
	const pooler = "postgres.abcd:s%40fe@pooler.example.com:6543/postgres"
	for _, dsn := range []string{
		"postgresql://" + pooler + "?pgbouncer=true&connection_limit=1",
		"postgres://" + pooler + "?sslmode=require&supa=base-pooler.x\n",
		"postgres://" + pooler + "?workaround=supabase-pooler.vercel",
		"postgresql+psycopg2://" + pooler,
		"jdbc:postgresql://pooler.example.com:6543/postgres?user=postgres.abcd&password=s%40fe&prepareThreshold=0",
		"user=postgres.abcd password=s@fe host=pooler.example.com port=6543 dbname=postgres",
	} {
		c, err := outbox.ParseDSN(dsn)
		if err != nil {
			t.Fatalf("%s: %v", dsn, err)
		}
		if c.User != "postgres.abcd" || c.Password != "s@fe" || c.Port != 6543 || len(c.RuntimeParams) != 2 {
			t.Errorf("%s: %s at port %d with %v", dsn, c.User, c.Port, c.RuntimeParams)
		}
	}
	if _, err := outbox.ParseDSN("postgresql://postgres:[YOUR-PASSWORD]@db.example.com/postgres"); err == nil || !strings.Contains(err.Error(), "placeholder") {
		t.Errorf("a placeholder gets %v", err)
	}
}
