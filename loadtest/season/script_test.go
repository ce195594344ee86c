package season_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	roundsPerSeed = 3
	stepsPerRound = 6
	day           = 24 * time.Hour
)

// A script is everything that decides a run.
type script struct {
	features featureSet
	seed     uint64
	nodes    int
	omitted  stepList // the steps that shrinking has removed
}

// dice makes the random choices of one step. Each step has its own, so that omitting a step does not reroll the others.
type dice struct{ *rand.Rand }

func (s script) dice(step int) dice { return dice{rand.New(rand.NewPCG(s.seed, uint64(step)))} }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d dice) between(least, most int) int { return least + d.IntN(most-least+1) }

func pick[T any](d dice, among ...T) T { return among[d.IntN(len(among))] }

// An outcome is the result of a script. A run ends after the first round with findings.
type outcome struct {
	script   script
	steps    int // the number of the last step
	story    []string
	findings []finding
	err      error // why the script could not be played to its end
}

func (o outcome) clean() bool { return o.err == nil && len(o.findings) == 0 }

// play runs the script on new nodes.
func (s script) play(ctx context.Context) outcome {
	w := &world{features: s.features}
	result := outcome{script: s}
	result.err = must.Catch(func() {
		defer w.close()
		w.open(ctx, s.nodes, s.features)
		w.populate(s.dice(0))
		w.openScreens()
		for round := 0; round < roundsPerSeed && result.clean(); round++ {
			s.playRound(w, round)
			result.steps += stepsPerRound
			result.findings = w.judge()
			w.checkScreens()
			w.checkIndex()
		}
		if result.clean() && s.features.has(slo) {
			result.findings = w.playBadNight(s.dice(result.steps + 1))
		}
	})
	result.story = w.story
	return result
}

// playRound plays one sitting of the planner, and then rests until nothing can be held any more.
func (s script) playRound(w *world, round int) {
	d := s.dice(-1 - round)
	begin := at(w.now().Add(day), pick(d, 9, 15, 21, 23), 0)
	rest := time.Duration(d.between(2, 6)) * day
	if next, planned := w.nextWedding(); planned && s.endsOnTheMorning(round) {
		begin, rest = at(next, 6, 0), 3*time.Hour
		w.onTheMorning = true
	}
	w.advanceTo(begin)
	w.backedUp = false
	for i := range stepsPerRound {
		s.playStep(w, round*stepsPerRound+i+1)
	}
	if w.saved != nil {
		w.newTurn(d, pick(d, w.weddings...)).restore()
	}
	w.repairVendors()
	for range 3 { // the notice of a recovery takes two periodic checks, and quiet hours may then hold it
		w.advance(rest / 3)
		w.echo()
	}
}

func (s script) endsOnTheMorning(round int) bool {
	return s.features.has(morning) && round == roundsPerSeed-1
}

func (s script) playStep(w *world, number int) {
	d := s.dice(number)
	pause := pick(d, time.Second, 5*time.Second, 20*time.Second, 3*time.Minute, 20*time.Minute)
	if !slices.Contains(s.omitted, number) {
		t := w.newTurn(d, pick(d, w.weddings...))
		t.choose().play(t)
		w.observe()
		w.checkScreens()
		if !s.features.has(kills) { // a node that is killed between its two writes leaves the entry ahead for a while
			w.checkIndex()
		}
		w.linkBookings()
	}
	if pause < time.Minute && number%stepsPerRound != 0 { // the echoes arrive after the next change
		w.advance(pause)
		return
	}
	w.echo()
	w.advance(pause)
	w.echo()
}

// worthShrinking reports whether the failure is a finding that has not been shrunk yet, and is cheap to play again.
func (o outcome) worthShrinking() bool {
	cheap := o.script.nodes == 1 && !o.script.features.has(slo)
	return cheap && o.err == nil && len(o.script.omitted) == 0
}

// shrink omits every step without which the first finding's check still fails. It costs one run for each step.
func (o outcome) shrink(ctx context.Context) outcome {
	failed := o.findings[0].check
	for number := o.steps; number > 0; number-- {
		shorter := o.script
		shorter.omitted = append([]int{number}, shorter.omitted...)
		if result := shorter.play(ctx); slices.Contains(failedChecks(result.findings), failed) {
			o = result
		}
	}
	return o
}

// at returns a time of day on the date of t.
func at(t time.Time, hour, minute int) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), hour, minute, 0, 0, t.Location())
}
