package api

import (
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/mappings"
)

// fork routes one method's requests between /api/integrations/{id}/<action> and
// /api/integrations/channel-config/{id}. ServeMux rejects these two patterns as conflicting, because neither
// is more specific than the other.
type fork struct {
	config http.HandlerFunc
	other  map[string]http.HandlerFunc // by last path segment
}

// join registers an operation with its method's fork. It returns false if the operation's path needs no fork.
func (d authMux) join(operation *huma.Operation, serve http.HandlerFunc) bool {
	last, other := strings.CutPrefix(operation.Path, mappings.OfIntegration)
	config := operation.Path == mappings.ChannelConfigPath+"/{id}"
	otherPath := !config && (!other || strings.Contains(last, "/"))
	if otherPath || operation.Method == http.MethodPost { // channel-config/{id} has no POST and no subpaths
		return false
	}
	f := d.forks[operation.Method]
	if f == nil {
		f = &fork{other: map[string]http.HandlerFunc{}}
		d.forks[operation.Method] = f
		d.HandleFunc(operation.Method+" "+mappings.OfIntegration+"{last}", f.serve)
	}
	named := func(w http.ResponseWriter, r *http.Request) {
		r.Pattern = operation.Method + " " + operation.Path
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
