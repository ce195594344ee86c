package answers_test

import (
	"errors"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func newSigner(secret string) *answers.Signer {
	return &answers.Signer{Secrets: []string{secret}, Keys: []string{"w"}, Version: 1, People: &answers.People{}}
}

func TestTokens(t *testing.T) {
	t.Parallel()
	s := newSigner("secret")
	token := s.Token(florist)
	key, version, err := s.Verify(token, []string{florist})
	if key != florist || version != s.Version || err != nil || answers.TokenWedding(token) != "w" {
		t.Fatalf("got %q, %d, %v", key, version, err)
	}
	foreign := newSigner("another wedding's")
	invalid := []string{foreign.Token(florist), s.Token("supplierId=3"), token + "A", token + ".", token + "\n"}
	for i := range len(token) {
		other := map[bool]string{true: "B", false: "A"}[token[i] == 'A']
		invalid = append(invalid, token[:i], token[:i]+other+token[i+1:])
	}
	for _, text := range invalid {
		if key, _, err := s.Verify(text, []string{florist}); !errors.Is(err, facts.ErrNotFound) {
			t.Errorf("%q is valid for %q (%v)", text, key, err)
		}
	}
}

func FuzzToken(f *testing.F) {
	s := newSigner("secret")
	issued := s.Token(florist)
	for _, seed := range []string{issued, issued[:8], "", ".", "dw.", "dw.____________________", "dw.gA"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, token string) {
		if id := answers.TokenWedding(token); id != facts.PublicID(id) {
			t.Errorf("%q names the private wedding %q", token, id)
		}
		if _, _, err := s.Verify(token, []string{florist}); (err == nil) != (token == issued) {
			t.Errorf("%q: %v", token, err)
		}
	})
}
