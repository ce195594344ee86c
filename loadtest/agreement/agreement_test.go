package agreement_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

var (
	seedFlag     = flag.Int("seed", 1, "the first seed")
	seedsFlag    = flag.Int("seeds", 4, "the number of seeds")
	nodesFlag    = flag.Int("nodes", 1, "the number of nodes")
	patienceFlag = flag.Duration("patience", testkit.Timeout, "how long a difference may last once the outbox is empty")
)

const (
	rounds        = 12
	stepsPerRound = 7
	seedsPerStack = 25 // PostgreSQL allows 100 connections
)

func TestCrashAndOverlapLeaveAllSidesInAgreement(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	end := *seedFlag + *seedsFlag
	for first := *seedFlag; first < end; first += seedsPerStack {
		last := min(first+seedsPerStack, end) - 1
		t.Run(fmt.Sprintf("seeds %d to %d", first, last), func(t *testing.T) {
			t.Parallel()
			if err := must.Catch(func() { play(t, first, last) }); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func play(t *testing.T, first, last int) {
	t.Helper()
	ctx := t.Context()
	s := startStack(t, *nodesFlag)
	var products []*product
	for seed := first; seed <= last; seed++ {
		products = append(products, newProduct(ctx, s, seed))
	}
	compare := func() {
		s.drainOutbox(ctx)
		for _, p := range products {
			p.logf("the outbox is empty")
			p.dropReplacedEdits()
		}
		products = agreeing(t, products, (*product).stateDifferences)
		s.unpaceAddresses(ctx)
	}

	compare()
	for _, p := range products {
		p.populate(ctx, addWedding, addOrder, addOrder, addCue, addCue)
	}
	compare()
	for round := range rounds {
		playRound(ctx, s, products, round)
		compare()
	}
	for _, p := range products {
		p.finish(ctx)
		p.closeSessions(ctx)
	}
	compare()
	products = agreeing(t, products, (*product).mailDifferences)
	for _, accident := range accidents {
		s.emptyAndReload(ctx, products, accident)
		compare()
	}
	products = agreeing(t, products, (*product).mailDifferences)
	if output, err := s.diff(ctx); err != nil {
		t.Errorf("wedsync outbox diff: %v\n%s", err, output)
	}

	commits := 0
	for _, p := range products {
		commits += p.commits
	}
	t.Logf("%d seeds agree after %d commits, %d approvals and %d mails", len(products), commits, s.approvals, s.mail.Counts().Taken)
}

func playRound(ctx context.Context, s *stack, products []*product, round int) {
	for _, p := range products {
		p.logf("round %d", round)
		if p.dice.IntN(2) == 0 {
			p.editAsPlanner(ctx)
		}
	}
	for range stepsPerRound {
		for _, p := range products {
			p.step(ctx)
		}
	}
	switch round {
	case 2, 7, 11: // once for each node of three
		s.killNode(ctx)
	case 5:
		s.crashDatabase(ctx)
		for _, p := range products {
			p.logf("the database has crashed")
			p.closeSessions(ctx)
			p.openSessions(ctx)
		}
	}
}

// agreeing waits for the products' differences to end. It reports the seeds that still have some, and returns the others.
func agreeing(t *testing.T, products []*product, compare func(*product, context.Context) []string) (passed []*product) {
	t.Helper()
	deadline := time.Now().Add(*patienceFlag)
	for _, p := range products {
		var differences []string
		err := must.Poll(t.Context(), max(time.Until(deadline), time.Second), 250*time.Millisecond, func(context.Context) (bool, error) {
			err := must.Catch(func() { differences = compare(p, t.Context()) })
			return len(differences) == 0, err
		})
		if err == nil {
			passed = append(passed, p)
			continue
		}
		t.Errorf("seed %d disagrees (replay it with -seed %[1]d -seeds 1):\n%s\nhistory:\n%s",
			p.seed, cmp.Or(strings.Join(differences, "\n"), err.Error()), strings.Join(p.history, "\n"))
		p.closeSessions(t.Context())
	}
	return passed
}
