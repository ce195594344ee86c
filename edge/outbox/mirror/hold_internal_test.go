package mirror

import "testing"

func TestAWriteWaitsWithANewRemoval(t *testing.T) {
	t.Parallel()
	v := verdict{waiting: removalList{{Action: actionRemove, Kind: kindItem, ID: "dinner"}}}
	for _, held := range []bool{false, true} {
		w := Write{Operation: setItem, ID: "photos", Held: held}
		if !new(plan).holdsAll(Writes{List: []Write{w}}, v, []step{{Write: w}}) {
			t.Errorf("%+v does not wait", w)
		}
	}
}
