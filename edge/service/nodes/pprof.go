package nodes

import (
	"context"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// pprofTimeout leaves a minute to send the longest profile.
const pprofTimeout = 6 * time.Minute

// pprofInput validates the parameters that package pprof reads from the request. The names leave out cmdline, because
// flags may contain secrets, and block and mutex, which the node does not sample.
type pprofInput struct {
	Name    string `path:"name" enum:"profile,heap,allocs,goroutine,threadcreate,trace" doc:"profile is the CPU profile, and trace is the execution trace."`
	Seconds int    `query:"seconds" minimum:"1" maximum:"300" doc:"How long to record: by default 30 for profile and 1 for trace. The other profiles then return the change during that time."`
	Debug   int    `query:"debug" minimum:"0" maximum:"2" doc:"1 returns text, and 2 returns the stack of every goroutine. It does not apply to profile and trace."`
	GC      int    `query:"gc" minimum:"0" maximum:"1" doc:"1 collects garbage before a heap profile."`
}

// declarePprof serves the profiles behind the key check. Package pprof also adds them to http.DefaultServeMux, which a node
// never serves.
func (svc *Service) declarePprof(r op.Router) {
	op.AddRaw(r, "go-profile", "GET /api/debug/pprof/{name}", svc.goProfile, op.Needs(access.Admin),
		"Download a Go profile of this node", op.Timeout(pprofTimeout), op.Produces("application/octet-stream", "text/plain"),
		op.Details(`Read the result with "go tool pprof", or a trace with "go tool trace".`))
}

func (svc *Service) goProfile(ctx context.Context, in *pprofInput) (*huma.StreamResponse, error) {
	if in.Seconds > 0 && in.Debug > 0 {
		return nil, problem.New(problem.FieldInvalid, "seconds and debug cannot be combined; remove one of them")
	}
	svc.cfg.Audit.Record(ctx, nil, "node.profile", svc.cfg.Node, in.Name, nil)
	return &huma.StreamResponse{Body: func(h huma.Context) {
		r, w := humago.Unwrap(h)
		w.Header().Set("Cache-Control", "no-store")
		switch in.Name {
		case "profile":
			svc.recordProfile(w, r, pprof.Profile)
		case "trace":
			svc.recordProfile(w, r, pprof.Trace)
		default:
			pprof.Handler(in.Name).ServeHTTP(w, r)
		}
	}}, nil
}

// recordProfile calls record unless another recording is in progress, which package pprof would report as a server error.
func (svc *Service) recordProfile(w http.ResponseWriter, r *http.Request, record http.HandlerFunc) {
	if svc.profiling.Swap(true) {
		problem.Write(w, r, problem.New(problem.ProfilerBusy, "another CPU profile or trace is being recorded; try again when it has finished"))
		return
	}
	defer svc.profiling.Store(false)
	record(w, r)
}
