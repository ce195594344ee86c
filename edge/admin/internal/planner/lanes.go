package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// In minutes.
const (
	chartEnds  = 30 * 60 // the chart has the wedding day and the following night
	markLength = 10      // of an item without a duration
	titleRoom  = 90      // after the start of the last item
)

// lanes is a chart of the day, with one lane for each supplier.
type lanes struct {
	from, to int // whole hours, in minutes from the wedding day's midnight
	all      []*lane
}

type lane struct {
	name, about string
	bars        []laneBar // in order of time
	levels      int       // above 1 if bars overlap
}

type laneBar struct {
	title    string
	from, to int
	open     bool // it has no duration
	level    int
	overlaps bool
}

// lanes returns the chart for some items in order of time. It has no lanes if no item is anybody's own.
func (x *weddingView) lanes(items []runsheet.DraftItem) *lanes {
	c, named := &lanes{from: chartEnds}, false
	laneOf := map[string]*lane{}
	add := func(key, name, about string) *lane {
		if laneOf[key] == nil {
			laneOf[key] = &lane{name: name, about: about, levels: 1}
			c.all = append(c.all, laneOf[key])
		}
		return laneOf[key]
	}
	everybody := add("", "Everybody", "")
	for _, item := range items {
		start, timed := item.Minutes()
		if !timed || start < 0 || start >= chartEnds || item.Info {
			continue
		}
		suppliers, unfilled, forEverybody := wedding.Audience(item.Item, x.rows)
		var own []*lane
		for _, r := range suppliers {
			own = append(own, add(r.ID, sheetName(&r), site.Sentence(r.Role)))
		}
		for _, role := range unfilled {
			own = append(own, add("role "+facts.Fold(role), role, ""))
		}
		named = named || len(own) > 0
		if forEverybody {
			own = []*lane{everybody}
		}
		b := laneBar{title: item.Title, from: start, to: start + cmp.Or(item.Duration, markLength), open: item.Duration == 0}
		for _, l := range own {
			l.add(b)
		}
		c.from, c.to = min(c.from, b.from/60*60), max(c.to, (max(b.to, b.from+titleRoom)+59)/60*60)
	}
	if !named {
		return &lanes{}
	}
	for _, r := range x.suppliers() {
		add(r.ID, sheetName(&r), site.Sentence(r.Role))
	}
	c.all = slices.DeleteFunc(c.all, func(l *lane) bool { return l == everybody && len(l.bars) == 0 })
	return c
}

// add puts a bar on the first level that is free.
func (l *lane) add(b laneBar) {
	taken := map[int]bool{}
	for i := range l.bars {
		earlier := &l.bars[i]
		if earlier.to > b.from {
			taken[earlier.level] = true
		}
		if earlier.to > b.from && !earlier.open {
			earlier.overlaps, b.overlaps = true, true
		}
	}
	for taken[b.level] {
		b.level++
	}
	l.bars, l.levels = append(l.bars, b), max(l.levels, b.level+1)
}

// hours returns the times that the chart labels.
func (c *lanes) hours() (all []int) {
	step := 60 * (1 + (c.to-c.from)/(13*60))
	for at := c.from; at < c.to; at += step {
		all = append(all, at)
	}
	return all
}

// chartLetters is the number of letters that fit across the chart at its smallest width.
const chartLetters = 120

// label returns as many whole words of a bar's title as fit before the next bar.
func (c *lanes) label(l *lane, index int) string {
	b, until := l.bars[index], c.to
	if at := slices.IndexFunc(l.bars[index+1:], func(next laneBar) bool { return next.level == b.level }); at >= 0 {
		until = l.bars[index+1+at].from
	}
	room := (until-b.from)*chartLetters/(c.to-c.from) - 1
	label := b.title
	for utf8.RuneCountInString(label) > room {
		space := strings.LastIndex(label, " ")
		if space < 0 {
			return ""
		}
		label = label[:space] + "…"
	}
	return label
}

// share returns a length as a percentage of the chart's width.
func (c *lanes) share(minutes int) string {
	return fmt.Sprintf("%.2f%%", float64(minutes)*100/float64(c.to-c.from))
}

func clockWords(minutes int) string { return fmt.Sprintf("%02d:%02d", minutes/60%24, minutes%60) }

func (b laneBar) words() string {
	if b.open {
		return clockWords(b.from) + " " + b.title
	}
	return clockWords(b.from) + "–" + clockWords(b.to) + " " + b.title
}

// words describes a lane for those who cannot see it.
func (l *lane) words() string {
	all := lists.Map(l.bars, laneBar.words)
	return l.name + ": " + cmp.Or(strings.Join(all, ", "), "no items")
}
