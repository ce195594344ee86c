package main

import (
	"fmt"
	"net/http"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	trafficChanges = 10
	// trafficSettles is longer than a node puts off the writes that follow a delivery.
	trafficSettles = 3 * time.Second
)

// trafficCounts holds the averages for one change.
type trafficCounts struct{ sent, stored, weddingKB float64 }

// traffic counts the messages that one change causes on three nodes. They use an external log, which sees them all.
func traffic(b *bench) []row {
	webhooks := b.webhookTraffic()
	mails := b.mailTraffic()
	limited := func(what string, got, limit float64) row {
		return row{what, fmt.Sprintf("%.1f", got), fmt.Sprint("<= ", limit)}
	}
	return []row{
		limited(fmt.Sprintf("one change to %d webhooks on three nodes: messages between nodes", changeSuppliers), webhooks.sent, 20),
		limited("  stored messages", webhooks.stored, 26),
		{"  weddings written, kB", fmt.Sprintf("%.1f", webhooks.weddingKB), ""},
		limited(fmt.Sprintf("one change to %d mails on three nodes: messages between nodes", changeSuppliers), mails.sent, 20),
		limited("  stored messages", mails.stored, 35),
		limited("  weddings written, kB", mails.weddingKB, 60),
	}
}

func (b *bench) webhookTraffic() trafficCounts {
	defer b.Section()()
	v := b.startVendor()
	log, n := b.startTrioWithLog()
	n.connectAll(v, changeSuppliers)
	var channels []string
	for i := range changeSuppliers {
		channels = append(channels, fmt.Sprintf("supplier:dashboard:s%d:x", i))
	}
	setCeremony := func(wedding int, start time.Time) {
		called := v.taken.Load() + changeSuppliers
		payload := map[string]any{
			"coupleId": fmt.Sprint("w", wedding), "coupleName": fmt.Sprint("Amélie & Jonas ", wedding),
			"venue": "Orangerie", "guestCount": 140, "timeZone": "Europe/Paris", "ceremonyTime": start,
		}
		n.call(http.MethodPost, "/api/events", map[string]any{"channels": channels, "type": "timeline.updated", "payload": payload}, nil)
		must.Do(v.taken.await(b.Ctx, called))
	}
	for wedding := range trafficChanges {
		setCeremony(wedding, plannedStart(wedding))
	}
	return b.countTraffic(log, func(wedding int) { setCeremony(wedding, plannedStart(wedding).Add(time.Hour)) })
}

func (b *bench) mailTraffic() trafficCounts {
	defer b.Section()()
	sink := b.startMailSink()
	log, n := b.withPortal().startTrioWithLog()
	o := n.openOffice(sink)
	o.work(trafficChanges, (*office).createWedding)
	o.work(trafficChanges, (*office).addSuppliers)
	o.work(trafficChanges, (*office).addItems)
	return b.countTraffic(log, o.moveCeremony)
}

// startTrioWithLog starts a NATS server and three nodes that use it as their log. It returns the first node.
func (b *bench) startTrioWithLog() (*server.Server, *node) {
	log := must.Get(server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, MaxPayload: 4 << 20,
		JetStream: true, StoreDir: b.tempDir(), JetStreamMaxStore: 1 << 40,
	}))
	log.Start()
	b.Cleanup(log.Shutdown)
	if !log.ReadyForConnections(time.Minute) {
		must.Failf("the NATS server did not start within a minute")
	}
	nodes := b.with("log.url="+log.ClientURL(), "log.replicas=1").startTrio()
	b.Sleep(trafficSettles) // the first node hands shards over to the others
	return log, nodes[0]
}

// countTraffic changes one wedding after the other. Replies have other subjects, and are not counted.
func (b *bench) countTraffic(log *server.Server, change func(wedding int)) trafficCounts {
	b.Sleep(trafficSettles)
	conn := must.Get(nats.Connect(log.ClientURL()))
	defer conn.Close()
	var betweenNodes []*nats.Subscription
	for _, subject := range []string{"request.>", "shard.>", "post.*"} {
		betweenNodes = append(betweenNodes, must.Get(conn.SubscribeSync(subject)))
	}
	weddings := []*nats.Subscription{must.Get(conn.SubscribeSync("wed.>")), must.Get(conn.SubscribeSync("wedover.>"))}
	must.Do(conn.Flush())
	storedBefore := storedMessages(log)

	for wedding := range trafficChanges {
		change(wedding)
	}
	b.Sleep(trafficSettles)
	must.Do(conn.Flush())

	counts := trafficCounts{stored: float64(storedMessages(log)-storedBefore) / trafficChanges}
	for _, subscription := range betweenNodes {
		messages, _, err := subscription.Pending()
		must.Do(err)
		counts.sent += float64(messages) / trafficChanges
	}
	for _, subscription := range weddings {
		_, size, err := subscription.Pending()
		must.Do(err)
		counts.weddingKB += float64(size) / 1000 / trafficChanges
	}
	if counts.sent == 0 || counts.weddingKB == 0 {
		must.Failf("counted %+v; the nodes use subjects that this measurement does not know", counts)
	}
	return counts
}

// storedMessages returns how many messages the log's streams have stored so far, including those that were removed.
func storedMessages(log *server.Server) (total uint64) {
	account := must.Get(log.JszAccount(&server.JSzOptions{Account: server.DEFAULT_GLOBAL_ACCOUNT, Streams: true}))
	for _, s := range account.Streams {
		total += s.State.LastSeq
	}
	return total
}
