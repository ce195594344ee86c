// Package ws serves browsers and phones over WebSocket. It implements Centrifuge's client protocol, in JSON and
// protobuf, so the unmodified Centrifuge SDKs can connect, subscribe, publish, read history and recover missed
// events. Clients without WebSockets can use HTTP instead (emulation.go), and receive-only clients can use
// server-sent events or a JSON stream (listener.go). docs/build/clients.md is the guide for client developers.
//
// # State
//
// Server is the http.Handler for Path, and mounts the other paths. It owns its connections and a hub, which
// keeps one live log subscription for each channel that has local subscribers. It stores nothing durably. A
// position is a log sequence and an epoch identifies the log, so a client can recover on any node.
//
// # One connection
//
//	accepted ──connect──> connected ──refresh──> connected
//	   │  │                   │  │
//	   │  └─connect refused   │  └─no pong, slow, expired, bad request, shutdown
//	   │        │             │                    │
//	   v        v             v                    v
//	 closing: flush the queue, send a close frame (codes.go), wait 1 s for the client's close frame
//
// # One channel
//
// A feed opens with a channel's first subscriber and closes after its last. It follows the log's live entries in
// order. If an entry's Prev reveals a gap, the feed buffers new entries, reads the gap from the log, and
// continues.
//
// A recovering subscriber is added to the feed first, so that its live entries are buffered while its history is
// read. The two are then merged by sequence, so no event is lost, duplicated or reordered. A client that missed
// more than fits in one reply receives the history in pages, as fast as it reads (catchup.go). A pattern
// subscription spans many channels and has no position, so it gets neither gap repair nor recovery.
//
// A channel's presence is the union of its subscribers on all nodes. When a client asks for presence, the node
// queries only the nodes that have subscribers on the channel. Joins and leaves go only to the nodes that have
// watchers on it (joinleave.go). A node that crashes cannot report that its clients left, so the other nodes track
// those clients and send the leaves (remote_presence.go).
//
// # State channels
//
// A state channel, such as wedsync:wedding:c1, presents a wedding's record instead of events from the log (state.go).
// One stateFeed for each wedding ID reads the record when a client subscribes, when the record may have changed, and
// every few sweeps. It sends the state to the subscribers that have another one. To add a kind of state channel, add
// it to stateKinds, and add its prefix to event.IsStateChannel. An open call sheet follows its wedding with a token
// that depends on its confirmation link (link.go).
//
// wedsync:weddings presents the viewer's list of weddings (list.go), which package livelist keeps. All payloads come from
// the presenters of the HTTP API.
//
// # Sending
//
// A publication is encoded once per channel and protocol, and the clients' queues share those bytes. Entries
// that arrive during a fan-out form the next batch, and all frames queued for a client go out as one WebSocket
// message in one write. The cost per publication therefore falls as load rises. If a client's queue overflows,
// the server closes the connection with CloseSlow, and the SDK reconnects and recovers. Subscribers that ask for
// deltas receive only the change from the previous publication (delta.go), and are served last.
//
// # Goroutines
//
//   - Each connection has one goroutine that reads it and runs its commands in order. Over HTTP, it first
//     restores the order in which they were sent (order.go).
//   - Up to GOMAXPROCS shared writers run while there is data to send. A write that may block (to a full
//     socket, to an HTTP stream, or of a close frame) gets a temporary goroutine. Most replies, and the publications
//     of a channel with few subscribers, are written by the goroutine that produced them.
//   - A feed has no permanent goroutine. It starts one to fan out, one to repair a gap, and one to read
//     history for all of its recovering clients. Each client that catches up in pages has one too.
//   - A stateFeed has one goroutine while it reads. One goroutine keeps all lists.
//   - One sweep goroutine looks for lost entries that no later entry has revealed. It runs every 2 s and
//     after the log reconnects. It asks the log only if the node has missed a beat of the broadcaster.
//   - In a cluster, one goroutine receives joins and leaves, and one responds to the nodes that look for a channel.
//   - At most one goroutine fetches the JWKS keys.
//
// Timers send pings and close silent or expired connections. Shutdown stops all of these and waits for them.
package ws
