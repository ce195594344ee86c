package mirror

import "testing"

func TestAWriteWaitsWithANewRemoval(t *testing.T) {
	t.Parallel()
	v := verdict{waiting: removalList{{Action: actionRemove, Kind: kindItem, ID: "dinner"}}}
	for _, blocked := range []bool{false, true} {
		w := Write{Operation: setItem, ID: "photos", Blocked: blocked}
		if !new(plan).blocksAll(Writes{List: []Write{w}}, v, []step{{Write: w}}) {
			t.Errorf("%+v does not wait", w)
		}
	}
}
