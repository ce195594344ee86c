package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/pprof"
	"net/textproto"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type nodeStatus struct {
	Node      string         `json:"node"`
	Version   string         `json:"version"`
	Analytics bool           `json:"analytics" doc:"Whether ClickHouse is available."`
	Log       journal.Status `json:"log"`
}

func (svc *Service) status(ctx context.Context, _ *op.None) (*nodeStatus, error) {
	log, err := svc.cfg.Log.Status(ctx)
	return &nodeStatus{svc.cfg.Node, svc.cfg.Version, svc.cfg.HasAnalytics(), log}, err
}

func (svc *Service) masterKey(ctx context.Context, _ *op.None) (*registry.MasterKeys, error) {
	all, err := svc.cfg.Registry.MasterKeys(ctx)
	return &all, err
}

func problems(context.Context, *op.None) (*op.Page[problem.Kind], error) {
	return op.Listed(problem.Kinds(), ""), nil
}

// backupTimeout is long because a backup sends the whole log over the connection.
const backupTimeout = 12 * time.Hour

// backupProblem is the name of the part that explains why a backup failed.
const backupProblem = "problem.json"

func (svc *Service) backupLog(ctx context.Context, _ *op.None) (*huma.StreamResponse, error) {
	return &huma.StreamResponse{Body: func(h huma.Context) {
		out := multipart.NewWriter(h.BodyWriter())
		h.SetHeader("Content-Type", "multipart/mixed; boundary="+out.Boundary())
		part := func(file string) (io.Writer, error) {
			return out.CreatePart(textproto.MIMEHeader{"Content-Disposition": {fmt.Sprintf("attachment; filename=%q", file)}})
		}
		err := svc.cfg.Log.Backup(ctx, true, part, nil)
		svc.cfg.Audit.Record(ctx, nil, "log.backup", svc.cfg.Node, "", err)
		if err != nil {
			if w, partErr := part(backupProblem); partErr == nil {
				_ = json.NewEncoder(w).Encode(op.ProblemOf(err)) // best effort: the connection may be broken
			}
		}
		_ = out.Close()
	}}, nil
}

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
