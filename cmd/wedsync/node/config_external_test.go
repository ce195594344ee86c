package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// readSettings reads a configuration from settings of the form key=value.
func readSettings(settings ...string) (node.Config, error) {
	var flags []node.Flag
	for _, s := range settings {
		key, value, _ := strings.Cut(s, "=")
		flags = append(flags, node.Flag{Key: key, Value: value, Name: "--set"})
	}
	return node.ReadConfig("", nil, flags)
}

func TestExternalLogSettings(t *testing.T) {
	t.Parallel()
	const url = "log.url=tls://a:4222, tls://b:4222,c:4222"
	key := "cluster.key=" + cluster.GenerateKey().Reveal()
	for _, c := range []struct {
		settings []string
		want     string // "" if the settings are valid
	}{
		{[]string{url, key, "cluster.join=a:7946"}, ""},
		{[]string{url, key, "cluster.join=a:7946,b:7946", "log.replicas=5"}, ""},
		{[]string{url, "log.token=hunter2", "log.tls.ca=ca.pem", "log.tls.cert=c.pem", "log.tls.key=c.key"}, ""},
		{[]string{"log.url=nats://me:hunter2@a:4222"}, ""},
		{[]string{url, key, "cluster.bind=a:7946"}, "cluster.join: [] is empty"},
		{[]string{url, key, "cluster.join=a:7946", "log.awaitRestore=true"}, "does not apply to an external log"},
		{[]string{url, "log.replicas=6"}, "log.replicas: 6 must be between 0 and 5"},
		{[]string{"log.replicas=3"}, "log.replicas: 3 applies only to a cluster or an external log"},
		{[]string{key, "cluster.join=a:1,b:1,c:1,d:1,e:1", "log.replicas=3"}, ""},
		{[]string{key, "cluster.join=a:1,b:1,c:1", "log.replicas=1"}, "log.replicas: 1 must be 3 or 5"},
		{[]string{key, "cluster.join=a:1,b:1,c:1", "log.replicas=5"}, "log.replicas: 5 is more than the 3 core nodes"},
		{[]string{"log.password=hunter2"}, "log.password: [secret] applies only to an external log"},
		{[]string{url, "log.password=hunter2"}, "log.password needs a user"},
		{[]string{url, "log.user=me", "log.token=hunter2"}, "log.token: [secret] cannot be combined with log.user"},
		{[]string{"log.url=nats://hunter2@a:4222", "log.credentials=a.creds"}, "cannot be combined with the credentials in log.url"},
		{[]string{url, "log.token=$TOKEN"}, "WEDSYNC_LOG_TOKEN"},
		{[]string{url, "log.tls.cert=c.pem"}, "log.tls.cert needs its key"},
		{[]string{url, "log.tls.key=c.key"}, "log.tls.key needs its certificate"},
		{[]string{url, "log.credentials=-----BEGIN NATS USER JWT-----hunter2"}, "must be the path of a file"},
		{[]string{"log.url=nats://a:4222,http://me:hunter2@b"}, `log.url: "...@b" must be a NATS URL`},
		{[]string{"log.url=nats://me:hunter2,x@b"}, `log.url: "...@b" must be a NATS URL`},
	} {
		_, err := readSettings(c.settings...)
		if text := fmt.Sprint(err); (err == nil) != (c.want == "") || !strings.Contains(text, c.want) || strings.Contains(text, "hunter2") {
			t.Errorf("%q: got %v, want %q", c.settings, err, c.want)
		}
	}
}

func TestCredentialIsHidden(t *testing.T) {
	t.Parallel()
	c, err := readSettings("log.url=nats://a:4222", "log.user=me", "log.password=hunter2")
	if err != nil || c.Log.Password != "hunter2" || c.Log.Token != "" {
		t.Fatalf("the password was not read: %v", err)
	}
	encoded, err := json.Marshal(c.Log)
	if text := fmt.Sprintf("%v %+v %#v %s", c.Log, c.Log, c.Log, encoded); err != nil || strings.Contains(text, "hunter2") {
		t.Errorf("%s, %v", text, err)
	}
}
