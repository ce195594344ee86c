package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestFactOwnersSetting(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "wedsync.yaml")
	if err := os.WriteFile(path, []byte("weddings:\n  factOwners:\n    start: api\n    place: client\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := node.ReadConfig(path, []string{"WEDSYNC_WEDDINGS_FACT_OWNERS_GUEST_COUNT=client"}, []node.Flag{{Key: "weddings.factOwners.place", Value: "webhook:hall", Name: "--set"}})
	if want := (node.FactOwnersConfig{Start: "api", Place: "webhook:hall", GuestCount: "client"}); err != nil || c.Weddings.FactOwners != want {
		t.Errorf("got %+v, %v", c.Weddings.FactOwners, err)
	}
	for key, want := range map[string]string{"start": `"venue" is not a source`, "starts": "did you mean weddings.factOwners.start?"} {
		_, err := node.ReadConfig(path, nil, []node.Flag{{Key: "weddings.factOwners." + key, Value: "venue", Name: "--set"}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", key, err, want)
		}
	}
}

func TestEachFactThatCanBeSetCanHaveAnOwner(t *testing.T) {
	t.Parallel()
	for _, d := range fact.All() {
		if _, err := node.ReadConfig("", nil, []node.Flag{{Key: "weddings.factOwners." + d.Name, Value: "api", Name: "--set"}}); (err == nil) != (d.Help != "") {
			t.Errorf("%s: %v", d.Name, err)
		}
	}
}

func TestRetiredSettingsAcceptOnlyTheirRightValue(t *testing.T) {
	t.Parallel()
	for key, variable := range map[string]string{
		"weddings.strict": "WEDSYNC_WEDDINGS_STRICT", "weddings.notify": "WEDSYNC_WEDDINGS_NOTIFY",
		"api.requireOwner": "WEDSYNC_API_REQUIRE_OWNER",
	} {
		for value, accepted := range map[string]bool{"true": true, "false": false, "maybe": false} {
			_, byFlag := node.ReadConfig("", nil, []node.Flag{{Key: key, Value: value, Name: "--set"}})
			_, byVariable := node.ReadConfig("", []string{variable + "=" + value}, nil)
			for _, err := range []error{byFlag, byVariable} {
				if (err == nil) != accepted || err != nil && !strings.Contains(err.Error(), "upgrade.md") {
					t.Errorf("%s=%s: %v", key, value, err)
				}
			}
		}
	}
}
