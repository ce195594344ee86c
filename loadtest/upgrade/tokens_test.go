package upgrade_test

import (
	"context"
	"net/http"
	"strings"
)

// The integrations whose refresh tokens the release has renewed.
const (
	renewedVenue   = "authorized-venue"
	renewedMailbox = "authorized-mailbox"
)

// storeRenewedTokens makes the release replace two refresh tokens. It returns Tripleseat's, which works only once.
func (s *fixture) storeRenewedTokens(ctx context.Context) (refreshToken string) {
	s.t.Helper()
	venue, venueSecrets := s.sims.Tripleseat.AuthorizedIntegration(renewedVenue)
	if err := s.API.Connect(ctx, venue, venueSecrets); err != nil {
		s.t.Fatal(err)
	}
	mailbox, mailboxSecrets := s.sims.Email.OAuthIntegration(renewedMailbox)
	if err := s.API.Connect(ctx, mailbox, mailboxSecrets); err != nil {
		s.t.Fatal(err)
	}
	s.sendSample(ctx, renewedMailbox)
	s.sendSample(ctx, renewedVenue)
	first := s.sims.Tripleseat.RefreshToken()
	s.sims.Tripleseat.Revoke()
	s.sendSample(ctx, renewedVenue)
	if refreshToken = s.sims.Tripleseat.RefreshToken(); refreshToken == first {
		s.t.Fatal("the release has not renewed the refresh token")
	}
	return refreshToken
}

// checkRenewedTokens checks that the current program signs in with the renewed tokens.
func (s *fixture) checkRenewedTokens(ctx context.Context, refreshToken string) {
	s.t.Helper()
	s.sims.Tripleseat.SetRefreshToken(refreshToken)
	s.sendSample(ctx, renewedMailbox)
	s.sendSample(ctx, renewedVenue)
	if s.sims.Tripleseat.RefreshToken() == refreshToken {
		s.t.Error("the renewed refresh token was not used")
	}
}

// sendSample sends a test message, which the vendor must accept.
func (s *fixture) sendSample(ctx context.Context, integration string) {
	s.t.Helper()
	if body := s.call(ctx, http.MethodPost, "/api/integrations/"+integration+"/test", `{}`); !strings.Contains(body, `"verdict":"delivered"`) {
		s.t.Errorf("a sample for %s: %s", integration, body)
	}
}
