package portal

import (
	"embed"
	"mime"
	"net/http"
	"path"
	"strings"

	"github.com/wedsync/wedsync/edge/problem"
)

//go:embed static
var static embed.FS

// assets holds the static files. Each is served under a name that contains its content hash, so browsers can cache
// it forever.
type assets struct {
	byName map[string][]byte
	names  map[string]string // hashed names by plain name
}

func loadAssets() assets {
	all := assets{map[string][]byte{}, map[string]string{}}
	for _, name := range []string{"portal.css", "portal.js", "sheet.js", "icon.svg"} {
		data, _ := static.ReadFile("static/" + name) // the file is embedded
		all.names[name] = strings.Replace(name, ".", "."+hashOf(string(data))[:12]+".", 1)
		all.byName[all.names[name]] = data
	}
	return all
}

// url returns the path at which a file is served.
func (a assets) url(name string) string { return "/portal/assets/" + a.names[name] }

func (a assets) serve(w http.ResponseWriter, r *http.Request) {
	data, ok := a.byName[r.PathValue("name")]
	if !ok {
		problem.Write(w, r, problem.New(problem.NotFound, "this file does not exist in this release; reload the page"))
		return
	}
	setImmutable(w, mime.TypeByExtension(path.Ext(r.PathValue("name"))))
	_, _ = w.Write(data)
}

// setImmutable sets the content type and lets clients cache the response forever.
func setImmutable(w http.ResponseWriter, kind string) {
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
}
