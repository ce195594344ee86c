package analytics_test

import (
	"net/url"
	"testing"
	"time"

	"github.com/wedsync/wedsync/analytics"
)

// The recorder does not switch back to a server that recovers, because that server may lack recent writes.
func TestRecorderStaysOnOneServer(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	first, through := newProxy(t, dsn)
	second, other := newProxy(t, dsn)
	both, err := url.Parse(through)
	if err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(other)
	if err != nil {
		t.Fatal(err)
	}
	both.Host += "," + u.Host
	log := newLog()
	season := shortSeason()
	log.append(season.records(0, 100)...)
	r := run(t, openStore(t, both.String()), log, quick())
	r.reaches(t, 100, time.Minute)
	if second.used() {
		t.Error("it turned to the second server though the first one answers")
	}
	first.setCut(true)
	log.append(season.records(100, 100)...)
	r.reaches(t, 200, time.Minute)
	first.setCut(false)
	for n := 200; n < 400; n += 100 {
		log.append(season.records(n, 100)...)
		r.reaches(t, uint64(n)+100, time.Minute)
		if first.used() {
			t.Fatalf("it turned to the first server again after %d records", n)
		}
	}
	r.stop()
	exactly(t, connect(t, dsn), wanted(season.records(0, 400)))
}

func TestOldServersAreRefused(t *testing.T) {
	t.Parallel()
	for version, old := range map[string]bool{
		"26.7.2.1": false, "24.8.1.2684": false, "24.8": false, "25.1": false, "24.3.12.75": true, "23.12.1": true, "9.1": true, "head": false, "": false,
	} {
		if analytics.TooOld(version) != old {
			t.Errorf("%q: old is %v", version, !old)
		}
	}
}

func TestSchemaStatusRefusesAnOldServer(t *testing.T) {
	t.Parallel()
	s := openStore(t, engine.MigratedDSN(t))
	s.ReportVersion("22.3.1")
	if _, err := s.SchemaStatus(t.Context()); err == nil || err.Error() != "ClickHouse version 22.3.1 is too old; use 24.8 or newer" {
		t.Errorf("got %v", err)
	}
}
