package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

func (c *busyCluster) createKey() {
	words := strings.Fields(c.once(exitOK, "keys create reports --scope weddings:read", "created key ", " for reports;"))
	c.keyID, c.key = words[2], words[len(words)-1]
	c.prints(exitOK, "weddings list --key "+c.key, "Orangery")
	c.prints(exitFailed, "dead list --key "+c.key, "403")
}

func (c *busyCluster) listKeys() {
	c.lists("keys list", "id,name,scopes", c.keyID+" reports weddings:read")
}

func (c *busyCluster) revokeKey() {
	c.once(exitOK, "keys revoke "+c.keyID, "key "+c.keyID+" revoked")
	c.prints(exitFailed, "weddings list --key "+c.key, "401")
	c.prints(exitOK, "keys list", "no API keys")
}

func (c *busyCluster) disconnect() {
	var clients []*wsclient.Client
	defer func() {
		for _, client := range clients {
			_ = client.Close()
		}
	}()
	for _, n := range c.running() {
		token := succeeded(api.Claims{User: "zoe"}.Token(cli.ReadKey(filepath.Join(n.Config().Data, node.TokenKeyFile))))(c.t)
		client := succeeded(wsclient.Dial(c.t.Context(), "ws"+strings.TrimPrefix(n.URL(), "http")+ws.Path, token))(c.t)
		clients = append(clients, client)
	}
	c.once(exitOK, "disconnect zoe", "connections closed for zoe: 3")
	for _, client := range clients {
		testkit.EventuallyEqual(c.t, "whether the client is connected", false, client.Connected)
	}
}

var busyNodeNames = []string{"n1", "n2", "n3"}

// checkClusterKeys expects every node to report that all nodes have these keys.
func (c *busyCluster) checkClusterKeys(active, others string) {
	c.t.Helper()
	c.lists("cluster-keys list", "node,active key,other keys", combinations(busyNodeNames, active+" "+others)...)
}

func (c *busyCluster) listClusterKeys() {
	c.oldKey = succeeded(cluster.ParseKey(c.configs[0].Cluster.Key.Reveal()))(c.t)
	c.checkClusterKeys(c.oldKey.ID(), "-")
}

func (c *busyCluster) addClusterKey() {
	c.newKey = cluster.GenerateKey()
	c.once(exitOK, "cluster-keys add "+c.newKey.Reveal(), "key "+c.newKey.ID()+" added to all nodes")
	c.checkClusterKeys(c.oldKey.ID(), c.newKey.ID())
}

func (c *busyCluster) useClusterKey() {
	c.once(exitOK, "cluster-keys use "+c.newKey.ID(), "all nodes now use key "+c.newKey.ID())
	c.checkClusterKeys(c.newKey.ID(), c.oldKey.ID())
}

func (c *busyCluster) removeClusterKey() {
	c.once(exitFailed, "cluster-keys remove "+c.newKey.ID(), "409")
	c.once(exitOK, "cluster-keys remove "+c.oldKey.ID(), "removed from all nodes")
	c.checkClusterKeys(c.newKey.ID(), "-")

	late := c.configs[2]
	late.Node.Name, late.Data, late.Cluster.Bind = "n4", c.t.TempDir(), threePorts(c.t)
	if _, err := node.Start(c.t.Context(), late); err == nil || !strings.Contains(err.Error(), c.oldKey.ID()) {
		c.t.Fatalf("a new node with the old key starts: %v", err)
	}
}

func (c *busyCluster) masterKeyFile(i int) string {
	return filepath.Join(c.configs[i].Data, node.MasterKeyFile)
}

// masterKey runs a step of the rotation on the first node's key file, and asks each node in turn.
func (c *busyCluster) masterKey(step string) string {
	return fmt.Sprintf("master-key %s --file '%s'", step, c.masterKeyFile(0))
}

// restartWithMasterKey copies the first node's key file to other nodes, and restarts them one at a time.
func (c *busyCluster) restartWithMasterKey(which ...int) {
	c.t.Helper()
	for _, i := range which {
		if err := os.WriteFile(c.masterKeyFile(i), succeeded(os.ReadFile(c.masterKeyFile(0)))(c.t), 0o600); err != nil {
			c.t.Fatal(err)
		}
		c.stop(i)
		c.start(i)
		c.listMembers()
	}
}

func (c *busyCluster) addMasterKey() {
	c.expect(c.runAlone(c.masterKey("add")), exitOK, "copy the file to all nodes", "wedsync master-key promote")
}

func (c *busyCluster) promoteMasterKey() {
	c.once(exitFailed, c.masterKey("promote"), "do not have the new key", ": n1, n2, n3;")
	c.restartWithMasterKey(0, 1)
	c.once(exitFailed, c.masterKey("promote"), "do not have the new key", ": n3;")
	c.restartWithMasterKey(2)
	c.once(exitOK, c.masterKey("promote"), "is now active")
}

func (c *busyCluster) retireMasterKey() {
	c.once(exitFailed, c.masterKey("retire"), "do not encrypt with the new key", ": n1, n2, n3;")
	c.restartWithMasterKey(0, 1, 2)
	c.once(exitOK, c.masterKey("retire"), "removed 1 old keys")
	c.checkClusterKeys(c.newKey.ID(), "-") // although their configuration has the old key
	c.checkPending()
	c.checkDead()
	c.checkHealth()
	c.waitOrders()
}
