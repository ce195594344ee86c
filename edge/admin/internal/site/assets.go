package site

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"mime"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/edge/problem"
)

// bundles lists the files that are concatenated into each served asset.
var bundles = map[string][]string{
	"app.css":   {"app.css", "planner.css", "runsheet.css"},
	"app.js":    {"vendor/htmx-4.0.2.min.js", "app.js"},
	"chart.css": {"vendor/uPlot-1.6.32.min.css"},
	"chart.js":  {"vendor/uPlot-1.6.32.iife.min.js", "chart.js"},
	"editor.js": {"editor/dom.js", "editor/times.js", "editor/sheet.js", "editor/store.js", "editor/who.js", "editor/row.js", "editor/grid.js", "editor/editor.js"},
	"tail.js":   {"tail.js"},
	"icon.svg":  {"icon.svg"},
}

// UPlot returns the script and style sheet of the uPlot chart library, for use in other pages.
func UPlot(static embed.FS) (script, style string) {
	return string(staticFile(static, bundles["chart.js"][0])), string(staticFile(static, bundles["chart.css"][0]))
}

func staticFile(static embed.FS, name string) []byte {
	data, err := static.ReadFile("static/" + name)
	if err != nil {
		panic(err) // the file is embedded
	}
	return data
}

// asset is a bundle that is ready to send.
type asset struct {
	name   string // contains the content's hash, so browsers can cache it forever
	kind   string // content type
	plain  []byte
	zipped func() []byte // compresses on first use, which would otherwise delay the start of a node
}

// assets holds the bundles by their plain and by their hashed names.
type assets map[string]*asset

// loadAssets builds every bundle.
func loadAssets(static embed.FS) assets {
	all := assets{}
	for name, files := range bundles {
		var b bytes.Buffer
		for _, file := range files {
			b.Write(staticFile(static, file))
			b.WriteByte('\n')
		}
		hash := sha256.Sum256(b.Bytes())
		ext := path.Ext(name)
		hashed := strings.TrimSuffix(name, ext) + "." + hex.EncodeToString(hash[:6]) + ext
		zipped := sync.OnceValue(func() []byte { return zip(b.Bytes(), gzip.BestCompression) })
		all[name] = &asset{hashed, mime.TypeByExtension(ext), b.Bytes(), zipped}
		all[hashed] = all[name]
	}
	return all
}

// zip compresses data with gzip. Writing to memory cannot fail.
func zip(data []byte, level int) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, level) // the level is valid
	_, _ = w.Write(data)
	_ = w.Close()
	return b.Bytes()
}

// URL returns the path at which a bundle is served. The bundle must exist.
func (a assets) URL(name string) string { return "/admin/assets/" + a[name].name }

func (a assets) serve(w http.ResponseWriter, r *http.Request) {
	one := a[r.PathValue("name")]
	if one == nil || one.name != r.PathValue("name") {
		problem.Write(w, r, problem.New(problem.NotFound, "this asset does not exist in this release; reload the page"))
		return
	}
	h := w.Header()
	h.Set("Content-Type", one.kind)
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	sendZipped(w, r, http.StatusOK, one.plain, one.zipped())
}

// sendZipped sends the compressed body if the client accepts gzip, and the plain body otherwise.
func sendZipped(w http.ResponseWriter, r *http.Request, status int, plain, zipped []byte) {
	h := w.Header()
	h.Add("Vary", "Accept-Encoding")
	body := plain
	if takesZipped(r) {
		h.Set("Content-Encoding", "gzip")
		body = zipped
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	_, _ = w.Write(body)
}

func takesZipped(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Accept-Encoding"), "gzip")
}
