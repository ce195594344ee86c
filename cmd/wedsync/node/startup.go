package node

import "context"

// startStep opens one component.
type startStep struct {
	open     func(context.Context) error
	waitsFor string
}

// startSteps returns the steps of Start, in order.
func (n *Node) startSteps() []startStep {
	return []startStep{
		{n.openSelf, "the host name"},
		{n.awaitOldLog, "the log to close before the restart"},
		{n.openTracing, "the exporter of traces"},
		{n.openCluster, "the nodes in cluster.join"},
		{n.refuseOldMembers, "the releases of the other nodes"},
		{n.awaitCores, "the other core nodes"},
		{n.openJournal, "the log"},
		{n.skipMigrationIfNew, "the contents of the log"},
		{n.openFitness, "the leases in the log"},
		{n.openKeys, "the node's keys"},
		{n.openEventTypes, "the event types in the log"},
		{n.openRegistry, "the integrations and mappings in the log"},
		{n.openRecording, "the recorder"},
		{n.openAPIKeys, "the API keys in the log"},
		{n.openActors, "the actors, the weddings and their index"},
		{n.openIngress, "the publisher and the receiver of webhooks"},
		{n.openOutbox, "the outbox"},
		{n.openAlerts, "the alerts"},
		{n.openAPI, "the people and sessions in the log"},
		{n.openAdmin, "the admin page"},
		{n.openClients, "the WebSocket server and the revoked tokens in the log"},
		{n.openPortal, "the portal"},
		{n.openServer, "the HTTP port"},
		{n.join, "the announcement to the other nodes"},
	}
}

// openParts runs the steps of Start. If one fails, it closes the components that are open.
func (n *Node) openParts(ctx context.Context) (err error) {
	for _, step := range n.startSteps() {
		n.reportWait(step.waitsFor, func() { err = step.open(ctx) })
		if err != nil {
			n.reportWait("the components to close after this error: "+err.Error(), n.closeParts)
			return err
		}
	}
	return nil
}
