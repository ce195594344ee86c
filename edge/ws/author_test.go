package ws_test

import (
	"fmt"
	"testing"

	"github.com/golang-jwt/jwt/v5"
)

func TestAClientSpeaksOnlyForItsViewer(t *testing.T) {
	t.Parallel()
	const about, nobody = `{"coupleId":"c5"}`, "map[string]string(nil)"
	couple := map[string]any{"owner": map[string]string{"coupleId": "c5"}}
	n := startNode(t, openJournal(t))
	for i, tt := range []struct {
		claims        jwt.MapClaims
		payload, want string
	}{
		{jwt.MapClaims{}, about, nobody},
		{jwt.MapClaims{"channels": []string{"couple:updates:c5"}}, about, nobody},
		{jwt.MapClaims{"publish": []string{"venue:3", "wedding:c5"}}, about, nobody},
		{jwt.MapClaims{"weddingViewer": couple}, about, `map[string]string{"coupleId":"c5"}`},
		{jwt.MapClaims{"weddingViewer": couple}, `{"note":"c5"}`, nobody},
		{jwt.MapClaims{"weddingViewer": map[string]any{"planner": true}}, about, "map[string]string{}"},
	} {
		if tt.claims["sub"] = "u"; tt.claims["publish"] == nil {
			tt.claims["publish"] = []string{"venue:3"}
		}
		c := dialConnected(t, n, sign(t, tt.claims, key))
		command := `"publish":{"channel":"venue:3","data":{%s"type":"note.added","payload":%s}}`
		if reply := c.do(fmt.Sprintf(command, `"author":{},`, tt.payload)); reply.Error == nil {
			t.Error("a client set the author")
		}
		c.ok(fmt.Sprintf(command, "", tt.payload))
		ev := must(n.journal.EventAt(t.Context(), uint64(i+1)))
		if got := fmt.Sprintf("%#v", ev.Author); got != tt.want {
			t.Errorf("%v, %s: the author is %s, want %s", tt.claims, tt.payload, got, tt.want)
		}
	}
}
