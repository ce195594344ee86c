package demo

import (
	"bufio"
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// sdk is a client that uses the Centrifuge JavaScript SDK. It controls a Node.js process with JSON lines, in the format
// that client.mjs defines.
type sdk struct {
	commands *json.Encoder
	said     watchList[sdkEvent]
}

type sdkEvent struct{ Event, Ref, Reason string }

// startSDK starts the process and connects. The process ends with the scope.
func (s *stage) startSDK(token string) *sdk {
	cmd := exec.Command("node", must.Get(filepath.Abs(filepath.Join(s.SDK, "client.mjs")))) //nolint:noctx // it exits when its input is closed
	in, out := must.Get(cmd.StdinPipe()), must.Get(cmd.StdoutPipe())
	if err := cmd.Start(); err != nil {
		must.Failf("the JavaScript SDK: %w", err)
	}
	c := &sdk{commands: json.NewEncoder(in)}
	var reading sync.WaitGroup
	reading.Go(func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			var e sdkEvent
			if json.Unmarshal(lines.Bytes(), &e) == nil {
				c.said.add(e)
			}
		}
	})
	s.Cleanup(func() {
		_ = in.Close()
		reading.Wait()
		_ = cmd.Wait()
	})
	must.Do(c.commands.Encode(map[string]any{"op": "connect", "url": s.webSocketURL(), "token": token}))
	c.said.await(s.Ctx, "the couple's SDK connects", 1, func(e sdkEvent) bool { return e.Event == "connected" })
	return c
}

// publish publishes an event. Its ID must be unique, because it also identifies the reply.
func (c *sdk) publish(ctx context.Context, channel string, e wsclient.Event) {
	must.Do(c.commands.Encode(map[string]any{"op": "publish", "ref": e.ID, "channel": channel, "data": e}))
	if said := c.said.await(ctx, "the SDK's publish finishes", 1, func(reply sdkEvent) bool { return reply.Ref == e.ID })[0]; said.Event != "done" {
		must.Failf("the SDK's publish was rejected: %s", said.Reason)
	}
}
