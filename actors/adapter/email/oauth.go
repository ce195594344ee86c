package email

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
)

// Values of the sign_in setting.
const (
	signInPassword  = "password"
	signInMicrosoft = "microsoft365" // learn.microsoft.com: "Authenticate an IMAP, POP or SMTP connection using OAuth"
	signInGoogle    = "google"       // developers.google.com/workspace/gmail/imap/xoauth2-protocol
)

// mailTokens reads the OAuth settings of a mailbox.
func mailTokens(f *settings.Form, provider string) *oauth.Tokens {
	client := f.Matching("client_id", `^[!-~]{1,200}$`, "a valid client ID; copy it again")
	tenant := f.Matching("tenant", `^[A-Za-z0-9.-]{1,100}$`, "the ID or domain of a directory")
	url, scope := "https://oauth2.googleapis.com/token", ""
	t := oauth.New("", client, settings.First(f.Secret("client_secret", settings.CheckToken)), time.Hour)
	t.Refresh = settings.First(f.Secret("refresh_token", settings.CheckToken))
	if provider == signInMicrosoft {
		url, scope = "https://login.microsoftonline.com/"+tenant+"/oauth2/v2.0/token", "https://outlook.office.com/SMTP.Send offline_access"
		if t.Refresh.Reveal() == "" {
			scope = "https://outlook.office365.com/.default"
		}
	}
	t.URL, t.Scope = cmp.Or(f.Address("token_url"), url), scope
	if client == "" {
		f.Problem("settings.client_id", "is required to sign in to "+provider)
	}
	if !f.Given("client_secret") && (provider == signInGoogle || !f.Given("refresh_token")) {
		f.Problem("secrets.client_secret", "is required to sign in to "+provider)
	}
	anyDirectory := slices.Contains([]string{"organizations", "common", "consumers"}, strings.ToLower(tenant))
	lacksTenant := provider == signInMicrosoft && anyDirectory
	if lacksTenant && f.Given("client_secret") && !f.Given("refresh_token") {
		f.Problem("settings.tenant", "is required without a refresh_token; enter the ID or domain of the mailbox's directory")
	}
	if !f.Given("refresh_token") && provider == signInGoogle {
		f.Problem("secrets.refresh_token", "is required to sign in to "+provider)
	}
	return t
}

// mailboxTokens returns the tokens for IMAP. They are requested separately, so that mail still leaves if the application may
// not read.
func mailboxTokens(sending *oauth.Tokens, provider string) *oauth.Tokens {
	if provider == signInMicrosoft && sending.Refresh.Reveal() != "" {
		return sending.ForScope("https://outlook.office.com/IMAP.AccessAsUser.All offline_access")
	}
	return sending.ForScope(sending.Scope)
}

// MailboxToken returns an access token for the mailbox, or the zero Secret if it has a password. If it cannot, the verdict
// says why.
func (c *emailConn) MailboxToken(ctx context.Context, now time.Time, do contract.Doer) (event.Secret, *contract.Verdict) {
	if c.mailboxTokens == nil {
		return event.Secret{}, nil
	}
	token, refused := c.mailboxTokens.Fetch(ctx, now, do)
	if refused != nil {
		return token, new(c.mailboxTokens.Verdict(refused))
	}
	return token, nil
}

// Exchange sends the mail, first obtaining an access token if the connection uses OAuth.
func (c *emailConn) Exchange(ctx context.Context, call *event.Call, now time.Time, do contract.Doer) *event.Answer {
	return c.tokens.Exchange(ctx, call, now, do)
}

// UseTokenSource makes the connection share its tokens through source.
func (c *emailConn) UseTokenSource(source grant.TokenSource) {
	c.tokens.UseSource(source)
	c.mailboxTokens.UseSource(source)
}
