package index_test

import (
	"fmt"
	"testing"
	"unsafe"

	"github.com/wedsync/wedsync/actors/keeper/index"
)

func TestEntriesShareTheirTextsUntilTheLastIsRemoved(t *testing.T) {
	t.Parallel()
	const weddings, suppliers = 3, 1000 // more than the decoder's own cache of strings holds
	x, list := index.New(nil), `"0"`
	for i := 1; i < suppliers; i++ {
		list += fmt.Sprintf(`,"supplier%d"`, i)
	}
	copies := map[*byte]bool{}
	for i := range weddings {
		key := fmt.Sprint("w", i)
		index.ChangeEntry(x, key, fmt.Appendf(nil, `{"owners":[%s],"channels":[%[1]s]}`, list))
		for _, text := range append(x.At(key).Owners, x.At(key).Channels...) {
			copies[unsafe.StringData(text)] = true
		}
	}
	if len(copies) != suppliers {
		t.Errorf("the index has %d copies of %d texts", len(copies), suppliers)
	}
	for i, want := range [weddings]int{suppliers, suppliers, 0} {
		index.ChangeEntry(x, fmt.Sprint("w", i), nil)
		if got := x.SharedTexts(); got != want {
			t.Errorf("after %d removals the index has %d texts, want %d", i+1, got, want)
		}
	}
}
