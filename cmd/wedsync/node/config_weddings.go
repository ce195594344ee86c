package node

import (
	"maps"
	"reflect"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// WeddingsConfig configures how the facts of weddings are merged and passed on.
type WeddingsConfig struct {
	FactOwners FactOwnersConfig `koanf:"factOwners"`
}

// FactOwnersConfig names the source that alone may change a fact: api, client, webhook or webhook:<integration>. With
// "anyone", suppliers may change it too.
type FactOwnersConfig struct {
	Couple     string `koanf:"couple"`
	Start      string `koanf:"start"`
	End        string `koanf:"end"`
	TimeZone   string `koanf:"timeZone"`
	Place      string `koanf:"place"`
	Room       string `koanf:"room"`
	GuestCount string `koanf:"guestCount"`
	Capacity   string `koanf:"capacity"`
	Schedule   string `koanf:"schedule"`
	Layout     string `koanf:"layout"`
	SetupTime  string `koanf:"setupTime"`
	Status     string `koanf:"status"`
	Address    string `koanf:"address"`
	Advice     string `koanf:"advice"`
}

// byFact returns the owners that are set.
func (c FactOwnersConfig) byFact() map[string]string {
	owners := map[string]string{}
	for f, value := range reflect.ValueOf(c).Fields() {
		if source := value.String(); source != "" {
			owners[f.Tag.Get("koanf")] = source
		}
	}
	return owners
}

func (c WeddingsConfig) validate(v *validator) {
	owners := c.FactOwners.byFact()
	for _, fact := range slices.Sorted(maps.Keys(owners)) {
		if facts.CheckOwners(map[string]string{fact: owners[fact]}) != nil {
			v.wrong("weddings.factOwners."+fact, owners[fact], "is not a source; use api, client, webhook, webhook:<integration> or anyone")
		}
	}
}
