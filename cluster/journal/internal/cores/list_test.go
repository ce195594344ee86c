package cores

import "testing"

func FuzzDecodeCores(f *testing.F) {
	for _, seed := range []string{`[{"name":"n1","online":true}]`, `[]`, `null`, `{}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if nodes, err := decodeCores(data); err != nil && nodes != nil {
			t.Errorf("got both %v and %v", nodes, err)
		}
	})
}
