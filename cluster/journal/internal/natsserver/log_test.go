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
