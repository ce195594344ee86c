package ws_test

import (
	"fmt"
	"testing"

	"github.com/golang-jwt/jwt/v5"
)

func TestAClientSpeaksForTheCoupleOnlyWithItsChannel(t *testing.T) {
	t.Parallel()
	const couple, venue = "map[coupleId:c5]", "map[channel:venue:3]"
	n := startNode(t, openJournal(t))
	for i, tt := range []struct {
		claims        jwt.MapClaims
		payload, want string
	}{
		{jwt.MapClaims{}, `{"coupleId":"c5"}`, venue},
		{jwt.MapClaims{}, `{"note":"c5"}`, "map[]"},
		{jwt.MapClaims{"channels": []string{"couple:updates:c6", "couple:c6:*"}}, `{"coupleId":"c5"}`, venue},
		{jwt.MapClaims{"presence": []string{"couple:updates:c5"}}, `{"coupleId":"c5"}`, venue},
		{jwt.MapClaims{"channels": []string{"couple:updates:c5"}}, `{"weddingId":"w9","coupleId":"c5"}`, couple},
		{jwt.MapClaims{"channels": []string{"couple:updates:*"}}, `{"coupleId":"c5"}`, couple},
		{jwt.MapClaims{"publish": []string{"venue:3", "wedding:c5"}}, `{"coupleId":"c5"}`, couple},
		{jwt.MapClaims{"subs": map[string]any{"couple:updates:c5": struct{}{}}}, `{"coupleId":"c5"}`, couple},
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
		if got := fmt.Sprint(ev.Author); got != tt.want {
			t.Errorf("%v, %s: the author is %s, want %s", tt.claims, tt.payload, got, tt.want)
		}
	}
}
