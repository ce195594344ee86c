package api

import (
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/problem"
)

const (
	ofIntegration = "/api/integrations/{id}/"
	channelConfig = "/api/integrations/channel-config"
)

// fork routes one method's requests between /api/integrations/{id}/<action> and
// /api/integrations/channel-config/{id}. ServeMux rejects these two patterns as conflicting, because neither
// is more specific than the other.
type fork struct {
	config http.HandlerFunc
	other  map[string]http.HandlerFunc // by last path segment
}

// join registers an operation with its method's fork. It returns false if the operation's path needs no fork.
func (d authMux) join(op *huma.Operation, serve http.HandlerFunc) bool {
	last, other := strings.CutPrefix(op.Path, ofIntegration)
	config := op.Path == channelConfig+"/{id}"
	otherPath := !config && (!other || strings.Contains(last, "/"))
	if otherPath || op.Method == http.MethodPost { // channel-config/{id} has no POST and no subpaths
		return false
	}
	f := d.forks[op.Method]
	if f == nil {
		f = &fork{other: map[string]http.HandlerFunc{}}
		d.forks[op.Method] = f
		d.HandleFunc(op.Method+" "+ofIntegration+"{last}", f.serve)
	}
	named := func(w http.ResponseWriter, r *http.Request) {
		r.Pattern = op.Method + " " + op.Path
		serve(w, r)
	}
	if config {
		f.config = named
	} else {
		f.other[last] = named
	}
	return true
}

func (f *fork) serve(w http.ResponseWriter, r *http.Request) {
	last := r.PathValue("last")
	if r.PathValue("id") == "channel-config" && f.config != nil {
		r.SetPathValue("id", last)
		f.config(w, r)
		return
	}
	if serve, ok := f.other[last]; ok {
		serve(w, r)
		return
	}
	problem.Write(w, r, problem.New(problem.NotFound, "no endpoint at %.200q; see /api/openapi.json for the list of endpoints", r.URL.Path))
}
