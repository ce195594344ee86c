package keeper_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
)

func TestPageIsBesideThePageForConfirming(t *testing.T) {
	t.Parallel()
	for prefix, want := range map[string]string{
		"https://plan.example/w/c/":     "https://plan.example/w/admin/wedding/2027%2F14%20b",
		"https://plan.example/confirm/": "",
		"":                              "",
	} {
		s := keeper.Service{Common: &deps.Common{Registry: &registry.Registry{Settings: new(registry.SettingsStore)}}}
		s.URLs().SetLinkPrefix(prefix)
		if got := s.URLs().Page("2027/14 b"); got != want {
			t.Errorf("with the prefix %q: got %q, want %q", prefix, got, want)
		}
	}
}
