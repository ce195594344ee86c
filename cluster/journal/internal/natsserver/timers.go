package natsserver

import (
	"fmt"
	"reflect"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// StopResponseTimers stops the timers that expire an account's unanswered requests, and returns their number. Call it with the
// system account of a server that has shut down.
//
// nats-server 2.15 leaves these timers running. For two minutes, they keep the server and all that it refers to in memory.
func StopResponseTimers(account *server.Account) (stopped int, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("stopping the response timers: %v", r)
		}
	}()
	locked(reflect.ValueOf(account), func(v reflect.Value) {
		for services := v.FieldByName("exports").FieldByName("services").MapRange(); services.Next(); {
			timer := *fieldOf[*time.Timer](services.Value().Elem(), "rtmr")
			if timer != nil && timer.Stop() {
				stopped++
			}
		}
	})
	return stopped, nil
}
