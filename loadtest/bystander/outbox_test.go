package bystander_test

import (
	"net/http"
	"os/exec"

	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// startDatabase starts the product's database, and returns the setting with which a node reads its outbox.
func (s *stage) startDatabase() string {
	testkit.Need(s.t, testkit.PostgreSQL)
	var err error
	s.database, err = pgtest.Start(s.ctx, "../..", nil)
	s.must(err)
	s.t.Cleanup(func() { s.database.Close() })
	schema, err := exec.CommandContext(s.ctx, rigtest.Binary(s.t), "outbox", "init").Output()
	s.must(err)
	s.must(s.execute(string(schema)))
	return "outbox.dsn=" + s.database.DSN("postgres", pgtest.ServerPort)
}

func (s *stage) execute(sql string, args ...any) error {
	return s.database.Exec(s.ctx, pgtest.ServerPort, sql, args...)
}

// deleteWeddings has the product delete several booked weddings at once, which waits for approval.
func (s *stage) deleteWeddings() trouble {
	const each = ` FROM generate_series(1, 5) AS n`
	s.must(s.execute(`SELECT
		wedsync.set_wedding('w' || n, jsonb_build_object('couple', 'Ida & Max ' || n, 'start', (current_date + 60)::text, 'place', 'Hall')),
		wedsync.set_participant('w' || n, 'max', '{"name": "Max", "role": "band", "email": "max@example.org"}')` + each))
	s.await("the weddings", func() bool { return s.admin.Call(s.ctx, http.MethodGet, "/api/weddings/w5", nil, nil) == nil })
	s.must(s.execute(`SELECT wedsync.remove_wedding('w' || n)` + each))
	return trouble{active: func() bool {
		var waiting struct{ Items []struct{} }
		s.call(http.MethodGet, "/api/outbox/removals", nil, &waiting)
		return len(waiting.Items) == 5
	}}
}
