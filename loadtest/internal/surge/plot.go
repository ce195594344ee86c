package surge

import (
	"fmt"
	"html"
	"io"
	"math"
	"strings"
)

// The plot has its own background, so that it is legible on a page of any color.
const plotHeader = `<svg xmlns="http://www.w3.org/2000/svg" class="surge" width="720" height="360" viewBox="0 0 720 360" role="img">
<title>%s</title>
<style>
.surge { font: 12px system-ui, sans-serif; color: #1f2328; fill: currentColor }
.surge rect { fill: #fff }
.surge polyline { fill: none; stroke-width: 2; stroke-linejoin: round }
@media (prefers-color-scheme: dark) { .surge { color: #e8e6e3 } .surge rect { fill: #1c1f25 } }
</style>
<rect width="720" height="360" rx="8"/>
`

const (
	plotLeft, plotRight = 56, 700
	legendWidth         = 95 // of one entry
)

// panel is one of the plot's two charts, which share the time axis.
type panel struct {
	title       string
	top, bottom float64
	lines       []line
}

type line struct {
	label, color string
	dash         int  // the length of a dash; 0 for a solid line
	level        bool // the value applies to the end of a sample, and not to its whole period
	value        func(Sample) float64
}

// WriteSVG plots the rates and the backlog as a standalone image.
func (r *Result) WriteSVG(out io.Writer) error {
	rates := panel{title: "Changes per second", top: 36, bottom: 200, lines: []line{
		{label: "capacity", color: "#8d8d95", dash: 4, value: func(Sample) float64 { return r.Capacity }},
		{label: "offered", color: "#3b7dd8", value: func(s Sample) float64 { return s.Offered }},
		{label: "delivered", color: "#2f9e6e", value: func(s Sample) float64 { return s.Delivered }},
	}}
	if r.Check.Refused > 0 {
		rates.lines = append(rates.lines, line{label: "refused", color: "#d64545", dash: 2, value: func(s Sample) float64 { return s.Refused }})
	}
	backlog := panel{title: "Changes waiting", top: 244, bottom: 330, lines: []line{
		{label: "backlog", color: "#d9822b", level: true, value: func(s Sample) float64 { return s.Backlog }},
	}}
	p := &plot{samples: r.Samples, seconds: 1}
	for _, s := range r.Samples {
		p.seconds = max(p.seconds, s.At)
	}
	fmt.Fprintf(p, plotHeader, html.EscapeString(r.Summary()))
	p.draw(rates)
	p.draw(backlog)
	for at := 0.0; at <= p.seconds; at += roundStep(p.seconds / 10) {
		p.text(p.x(at), backlog.bottom+18, "middle", fmt.Sprintf("%.0f s", at))
	}
	_, err := io.WriteString(out, p.String()+"</svg>\n")
	return err
}

// plot collects the image's elements.
type plot struct {
	strings.Builder
	samples []Sample
	seconds float64 // the length of the time axis
}

func (p *plot) x(at float64) float64 { return plotLeft + (plotRight-plotLeft)*at/p.seconds }

func (p *plot) draw(chart panel) {
	highest := 1.0
	for _, l := range chart.lines {
		for _, s := range p.samples {
			highest = max(highest, l.value(s))
		}
	}
	step := roundStep(highest / 4)
	highest = step * math.Ceil(highest/step)
	y := func(v float64) float64 { return chart.bottom - (chart.bottom-chart.top)*v/highest }
	p.text(plotLeft, chart.top-14, "start", chart.title)
	for v := 0.0; v <= highest; v += step {
		fmt.Fprintf(p, `<path d="M%d %.0fH%d" stroke="#888" opacity=".25"/>`, plotLeft, y(v), plotRight)
		p.text(plotLeft-8, y(v)+4, "end", fmt.Sprintf("%.0f", v))
	}
	for i, l := range chart.lines {
		p.polyline(l, p.points(l, y)...)
		left := float64(plotRight - legendWidth*(len(chart.lines)-i))
		p.polyline(l, point(left, chart.top-18), point(left+20, chart.top-18))
		p.text(left+26, chart.top-14, "start", l.label)
	}
}

// points returns a line's corners. A rate is drawn in steps.
func (p *plot) points(l line, y func(float64) float64) (all []string) {
	if l.level {
		all = append(all, point(plotLeft, y(0)))
	}
	from := 0.0
	for _, s := range p.samples {
		if !l.level {
			all = append(all, point(p.x(from), y(l.value(s))))
		}
		all = append(all, point(p.x(s.At), y(l.value(s))))
		from = s.At
	}
	return all
}

func (p *plot) polyline(l line, points ...string) {
	fmt.Fprintf(p, "<polyline stroke=%q stroke-dasharray=\"%d\" points=%q/>\n", l.color, l.dash, strings.Join(points, " "))
}

func (p *plot) text(x, y float64, anchor, text string) {
	fmt.Fprintf(p, "<text x=\"%.0f\" y=\"%.0f\" text-anchor=%q>%s</text>\n", x, y, anchor, text)
}

func point(x, y float64) string { return fmt.Sprintf("%.0f,%.0f", x, y) }

// roundStep returns the first of 1, 2, 5, 10, 20 and so on that is not below least.
func roundStep(least float64) float64 {
	for decade := 1.0; ; decade *= 10 {
		for _, factor := range []float64{1, 2, 5} {
			if factor*decade >= least {
				return factor * decade
			}
		}
	}
}
