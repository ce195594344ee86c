package natsserver_test

import (
	"bytes"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
)

func TestServerLog(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	l := &natsserver.Log{Logger: zerolog.New(&out)}
	l.Noticef("notice %d", 1)
	l.Debugf("debug %d", 2)
	l.Tracef("trace %d", 3)
	l.Warnf("warning %d", 4)
	l.Errorf("error %d", 5)
	want := `{"level":"warn","message":"warning 4"}` + "\n" + `{"level":"error","message":"error 5"}` + "\n"
	l.Errorf("n2 - rid:7 - Error flushing: write: broken pipe")
	want += `{"level":"warn","message":"n2 - rid:7 - Error flushing: write: broken pipe"}` + "\n"
	if out.String() != want {
		t.Errorf("it wrote\n%swant\n%s", out.String(), want)
	}
}

func TestAFailedSyncIsToldFromOtherWriteErrors(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]bool{
		"sync data/log/1.blk: input/output error":           true,
		"flushing: sync /srv/log/1.blk: input/output error": true,
		"open /srv/wedsync data/1.blk: too many open files": false,
		"write /srv/wedsync/1.blk: no space left on device": false,
	} {
		syncFailed, reported := false, ""
		log := &natsserver.Log{Logger: zerolog.Nop(), SyncFailed: func(error) { syncFailed = true }, WriteFailed: func(m string) { reported = m }}
		log.Errorf("Filestore [EV] Critical write error: %s", cause)
		if syncFailed != want || reported != cause {
			t.Errorf("%s: counts as a failed sync: %t; reported as %q", cause, syncFailed, reported)
		}
	}
}
