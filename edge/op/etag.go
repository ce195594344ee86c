package op

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/problem"
)

// ETag returns the ETag of a version.
func ETag(revision uint64) string { return `"` + strconv.FormatUint(revision, 10) + `"` }

// CheckPut checks that the ids in the path and the body match, and sets revision from If-Match.
func CheckPut(path, body, ifMatch string, revision *uint64) error {
	if body != "" && body != path {
		return problem.New(problem.FieldInvalid, "the id %.80q in the body does not match %.80q in the path", body, path)
	}
	switch path {
	case "health", "channel-config":
		return problem.New(problem.FieldInvalid, "the id %q is reserved by the API; choose another", path)
	}
	if ifMatch == "" || ifMatch == "*" {
		return nil
	}
	wanted := revisionsIn(ifMatch)
	if len(wanted) != 1 || wanted[0] == 0 {
		return problem.New(problem.PreconditionFailed, "If-Match %.80q is not an ETag from this API", ifMatch)
	}
	*revision = wanted[0]
	return nil
}

// CheckVersion returns a problem unless a wedding satisfies an If-Match header. A missing wedding has version 0.
func CheckVersion(ifMatch string, version uint64, exists bool) error {
	if ifMatch == "" || ifMatch == "*" && exists {
		return nil
	}
	wanted := revisionsIn(ifMatch)
	switch {
	case slices.Contains(wanted, version):
		return nil
	case len(wanted) == 0 && ifMatch != "*":
		return problem.New(problem.PreconditionFailed, `If-Match %.80q is not an ETag from this API; send the wedding's version in quotes, as in If-Match: "3"`, ifMatch)
	case !exists:
		return problem.New(problem.PreconditionFailed, "the wedding does not exist; leave out If-Match to create it")
	}
	return problem.New(problem.PreconditionFailed, "the wedding has version %d, not %d; fetch it again and retry", version, wanted[0])
}

// Precondition is an If-Match header that held when the request began. An operation that changes its resource's ETag
// must also pass the revision to the store, which compares it as it writes.
type Precondition struct {
	Header   string
	Revision *uint64 // the stored one that matched; nil if any will do
}

type preconditionKey struct{}

// WithPrecondition returns a context whose operation must enforce p.
func WithPrecondition(ctx context.Context, p Precondition) context.Context {
	return context.WithValue(ctx, preconditionKey{}, p)
}

// PreconditionOf returns the request's precondition, which is zero if it has none.
func PreconditionOf(ctx context.Context) Precondition {
	p, _ := ctx.Value(preconditionKey{}).(Precondition)
	return p
}

// CheckRevision returns a problem unless a resource satisfies an If-Match header.
func CheckRevision(ifMatch, noun string, revision uint64) error {
	if ifMatch == "*" || slices.Contains(revisionsIn(ifMatch), revision) {
		return nil
	}
	return problem.New(problem.PreconditionFailed, "the %s has the ETag %s, but If-Match has %.80s; fetch it again and retry", noun, ETag(revision), ifMatch)
}

// revisionsIn returns the numbers of the ETags in an If-Match header that can be from this API.
func revisionsIn(ifMatch string) (all []uint64) {
	for tag := range strings.SplitSeq(ifMatch, ",") {
		digits := strings.Trim(strings.TrimPrefix(strings.TrimSpace(tag), "W/"), `"`)
		if n, err := strconv.ParseUint(digits, 10, 64); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// Writer makes the changes of integrations and mappings whose input has no revision.
type Writer interface {
	Delete(ctx context.Context, id string) error
	Pause(ctx context.Context, id string, p event.Pause) error
	Resume(ctx context.Context, id string) error
	DeleteMapping(ctx context.Context, id string) error
}

// ConfigWriter returns a writer that enforces the request's precondition.
func ConfigWriter(ctx context.Context, r *registry.Registry) Writer {
	if revision := PreconditionOf(ctx).Revision; revision != nil {
		return r.At(*revision)
	}
	return r
}
