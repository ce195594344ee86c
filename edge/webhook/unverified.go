package webhook

import (
	"net/http"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// receive reads the request body. If the integration lookup failed with lookupErr, receive still reads and
// discards the body, so that the response time does not reveal which integrations exist.
func receive(c *call, limit int, lookupErr error) ([]byte, error) {
	if lookupErr == nil {
		body, err := problem.ReadBody(c.w, c.r, int64(limit))
		c.read = err == nil
		return body, err
	}
	access.StrangerOf(c.r).Known() // the body is discarded, so it does not count toward the limits for unverified requests
	if err := problem.SkipBody(c.w, c.r, int64(limit)); err != nil {
		return nil, err
	}
	return nil, lookupErr
}

// markVerified records that the signature is valid.
func (c *call) markVerified() {
	c.verified = true
	access.StrangerOf(c.r).Known()
}

// publicProblem returns the problem to show to an unverified sender. It is the same whether the integration is
// unknown, is disabled or has a different secret. The audit record has the real reason.
func (c *call) publicProblem(p *problem.Problem) *problem.Problem {
	switch p.Code {
	case problem.VendorUnknown, problem.IntegrationUnnamed, problem.RefusalsLimited, problem.StrangersLimited:
		return p // these reveal nothing about integrations
	case problem.BodyTooLarge:
		if !c.read { // otherwise decompression exceeded the limit, which would reveal that the integration exists
			return p
		}
	}
	if p.Status >= http.StatusInternalServerError && p.Code != problem.IntegrationBroken {
		return p
	}
	return problem.New(problem.SignatureInvalid,
		"the webhook could not be verified: its URL, signature or timestamp is wrong; an admin can find the reason in the audit log").Because(p)
}
