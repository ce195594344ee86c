package mirror

import "testing"

func TestNoHoldKeepsOnlyEarlierHolds(t *testing.T) {
	t.Parallel()
	v := verdict{waiting: removalList{{Action: actionRemove, Kind: kindItem, ID: "dinner"}}}
	for _, c := range []struct{ noHold, held, want bool }{
		{want: true},
		{noHold: true},
		{noHold: true, held: true, want: true},
	} {
		w := Write{Operation: setItem, ID: "photos", Held: c.held}
		if got := new(plan).holdsAll(Writes{List: []Write{w}, NoHold: c.noHold}, v, []step{{Write: w}}); got != c.want {
			t.Errorf("%+v: holdsAll returns %t", c, got)
		}
	}
}
