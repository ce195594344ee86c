package load

import (
	"embed"
	"encoding/json"
	"html/template"
	"io"
	"io/fs"
	"strings"
)

// page holds the report's template, styles and script. The caller supplies the chart library.
//
//go:embed page
var page embed.FS

// WriteJSON writes the report as JSON.
func (rep *Report) WriteJSON(out io.Writer) error {
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	return e.Encode(rep)
}

// UPlot is the library that draws the charts, https://github.com/leeoniya/uPlot.
type UPlot struct{ Script, Style string }

// WriteHTML writes the report as a self-contained HTML page.
func (rep *Report) WriteHTML(out io.Writer, charts UPlot) error {
	text := func(name string) string {
		data, _ := fs.ReadFile(page, "page/"+name) // embedded files always exist
		return string(data)
	}
	t, err := template.New("report").Parse(text("report.html"))
	if err != nil {
		return err
	}
	good := rep.Held() && rep.Punctual()
	var plot strings.Builder
	if rep.Surge != nil {
		good = rep.Passed             // a surge is expected to delay ordinary changes
		_ = rep.Surge.WriteSVG(&plot) // a Builder does not fail
	}
	return t.Execute(out, map[string]any{
		"Report": rep,
		"Good":   good,
		"Plot":   template.HTML(plot.String()),                    // #nosec G203 -- it has only numbers and fixed labels
		"Styles": template.CSS(charts.Style + text("report.css")), // #nosec G203 -- trusted, embedded content
		"Code":   template.JS(charts.Script + text("report.js")),  // #nosec G203 -- trusted, embedded content
	})
}
