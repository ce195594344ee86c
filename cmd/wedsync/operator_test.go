package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// operatorRow runs one command on a busy cluster, and compares its output with what the test has done and what the vendors
// have received.
type operatorRow struct {
	command string
	check   func(*busyCluster)
}

// operatorRows run in order on one cluster, so each row sees the changes of those before it.
var operatorRows = []operatorRow{
	// The operator looks around.
	{"members list", (*busyCluster).listMembers},
	{"deliveries list", (*busyCluster).listDeliveries},
	{"deliveries show", (*busyCluster).showDelivery},
	{"deliveries event", (*busyCluster).showEvent},
	{"dead list", (*busyCluster).listDead},
	{"dead show", (*busyCluster).showDead},
	{"dead preview", (*busyCluster).previewDead},
	{"integrations list", (*busyCluster).listIntegrations},
	{"integrations show", (*busyCluster).showIntegration},
	{"integrations health", (*busyCluster).checkHealth},
	{"integrations preview", (*busyCluster).previewIntegration},
	{"mappings list", (*busyCluster).listMappings},
	{"mappings show", (*busyCluster).showMapping},
	{"mappings preview", (*busyCluster).previewMapping},
	{"event-types list", (*busyCluster).listEventTypes},
	{"event-types typescript", (*busyCluster).printTypeScript},
	{"actors", (*busyCluster).listActors},
	{"incidents", (*busyCluster).listIncidents},
	{"weddings list", (*busyCluster).listWeddings},
	{"weddings show", (*busyCluster).showWedding},
	{"slo", (*busyCluster).reportSLO},
	{"analytics query", (*busyCluster).queryAnalytics},
	{"analytics status", (*busyCluster).showAnalytics},
	{"analytics migrate", (*busyCluster).migrateAnalytics},
	{"tail", (*busyCluster).tail},
	{"export", (*busyCluster).exportConfiguration},
	{"export-data", (*busyCluster).exportData},
	{"log status", (*busyCluster).showLog},

	// The operator makes changes while the vendors are down.
	{"erase", (*busyCluster).erase},
	{"deliveries give-up", (*busyCluster).giveUp},
	{"dead discard", (*busyCluster).discardDead},
	{"apply", (*busyCluster).apply},
	{"mappings put", (*busyCluster).putMapping},
	{"publish", (*busyCluster).publishAndWait},
	{"integrations pause", (*busyCluster).pause},
	{"mappings delete", (*busyCluster).deleteMapping},
	{"integrations secrets rotate", (*busyCluster).rotateSecret},
	{"integrations secrets retire", (*busyCluster).retireSecret},
	{"integrations secrets set", (*busyCluster).setSecret},
	{"integrations test", (*busyCluster).testIntegration},
	{"integrations sync-profiles", (*busyCluster).syncProfiles},
	{"deliveries resend", (*busyCluster).resendDelivery},
	{"integrations resend", (*busyCluster).resendWeddings},
	{"integrations backfill", (*busyCluster).backfill},
	{"integrations reinstate", (*busyCluster).reinstate},
	{"keys create", (*busyCluster).createKey},
	{"keys list", (*busyCluster).listKeys},
	{"keys revoke", (*busyCluster).revokeKey},
	{"disconnect", (*busyCluster).disconnect},
	{"audit", (*busyCluster).searchAudit},

	// The operator maintains the nodes.
	{"cluster-keys list", (*busyCluster).listClusterKeys},
	{"cluster-keys add", (*busyCluster).addClusterKey},
	{"cluster-keys use", (*busyCluster).useClusterKey},
	{"cluster-keys remove", (*busyCluster).removeClusterKey},
	{"drain", (*busyCluster).drain},
	{"master-key add", (*busyCluster).addMasterKey},
	{"master-key promote", (*busyCluster).promoteMasterKey},
	{"master-key retire", (*busyCluster).retireMasterKey},
	{"log backup", (*busyCluster).backUp},
	{"log rehearse", (*busyCluster).rehearse},

	// The vendors recover.
	{"integrations reset", (*busyCluster).resetBreakers},
	{"dead replay", (*busyCluster).replayDead},
	{"integrations resume", (*busyCluster).resume},
	{"integrations delete", (*busyCluster).deleteIntegration},

	// One node is lost, and then all of them.
	{"members remove", (*busyCluster).removeMember},
	{"log restore", (*busyCluster).restore},
	{"weddings review", (*busyCluster).review},
}

// commandsWithoutRow says why the other commands are not run on the cluster. An entry also covers its subcommands that have no row.
var commandsWithoutRow = map[string]string{
	"serve":       "runs a node",
	"log serve":   "needs a stopped cluster",
	"log salvage": "needs a stopped single node",
	"outbox":      "needs PostgreSQL",

	"weddings":  "is for planners",
	"contacts":  "is for planners",
	"preflight": "is for planners",
	"people":    "is for planners",
	"agencies":  "is for planners",

	"demo": "starts its own node",
	"load": "makes its own traffic and vendors",

	"sim":                  "contacts no node",
	"config":               "contacts no node",
	"analytics connect":    "contacts no node",
	"cluster-keys new":     "contacts no node",
	"event-types import":   "contacts no node",
	"integrations vendors": "contacts no node",
	"keys scopes":          "contacts no node",
	"completion":           "contacts no node",
	"complete":             "contacts no node",
	"man":                  "contacts no node",
	"version":              "contacts no node",
}

func TestClusterCommandsPrintWhatIsTrue(t *testing.T) {
	t.Parallel()
	c := startBusyCluster(t)
	for _, row := range operatorRows {
		t.Log("wedsync", row.command)
		c.ran = nil
		row.check(c)
		if !slices.ContainsFunc(c.ran, func(line string) bool { return isWithin(line, row.command) }) {
			t.Fatalf("the row of %q has not run that command", row.command)
		}
	}
}

func TestEveryCommandRunsOnTheBusyCluster(t *testing.T) {
	t.Parallel()
	used := map[string]bool{}
	for _, leaf := range kong.Must(&commandLine{}).Model.Leaves(false) {
		name := leaf.Name
		for parent := leaf.Parent; parent.Parent != nil; parent = parent.Parent {
			name = parent.Name + " " + name
		}
		if slices.ContainsFunc(operatorRows, func(row operatorRow) bool { return row.command == name }) {
			continue
		}
		excused := false
		for command := range commandsWithoutRow {
			if isWithin(name, command) {
				excused, used[command] = true, true
			}
		}
		if !excused {
			t.Errorf("add %q to operatorRows, or say in commandsWithoutRow why it cannot run on a cluster", name)
		}
	}
	for command := range commandsWithoutRow {
		if !used[command] {
			t.Errorf("remove %q from commandsWithoutRow: it has a row, or does not exist", command)
		}
	}
}

// isWithin reports whether a command line begins with the words of a command.
func isWithin(line, command string) bool { return strings.HasPrefix(line+" ", command+" ") }
