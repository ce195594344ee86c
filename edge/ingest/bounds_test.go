package ingest_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

func TestExponentsAreBounded(t *testing.T) {
	t.Parallel()
	for _, number := range []string{"1e1000", "-2.5E-1000", "0e+123456", "1e" + strings.Repeat("9", 100)} {
		refused(t, draft(`{"a":[{"b":`+number+`}]}`), problem.NumberTooLong, "from -999 to 999")
	}
	const ordinary = `{"a":[1e308,5e-324,1E+999,1e-999,7e000002,"1e9999999"]}`
	if ev, err := newIngest(t, ingest.Config{Log: &memoryLog{}}).Prepare(draft(ordinary)); err != nil || string(ev.Payload) != ordinary {
		t.Errorf("got %v, %v", ev, err)
	}
}

func TestOversizedWeddingIDsAreRefused(t *testing.T) {
	t.Parallel()
	in, long := newIngest(t, ingest.Config{Log: &memoryLog{}}), strings.Repeat("ü", 65)
	for _, key := range []string{"weddingId", "coupleId", "CoupleID", `c\u006fupleId`, "<b>weddingId</b>"} {
		d := draft(`{"` + key + `":"` + long + `"}`)
		d.WeddingID = "w1"
		refused(t, d, problem.ContextInvalid, "has 130 bytes; use an id of at most 128")
		if o := in.PublishAll(t.Context(), []ingest.Broadcast{{Draft: d, Channels: []string{"a", "b"}}})[0]; o.Refused == nil {
			t.Errorf("%s: the broadcast was accepted", key)
		}
	}
	if _, err := in.Prepare(draft(`{"notes":"` + long + `","other":{"coupleId":"` + long + `"}}`)); err != nil {
		t.Error(err)
	}
}
