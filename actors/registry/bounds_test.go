package registry_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// largest returns an event with a payload of the maximum size: 10,000 elements and long strings.
func largest(tb testing.TB) *event.Event {
	tb.Helper()
	numbers := make([]int, 9000)
	for i := range numbers {
		numbers[i] = i
	}
	long := strings.Repeat("a", 60<<10)
	raw, err := json.Marshal(map[string]any{"l": numbers, "a": long, "b": long + "b", "c": long})
	if err != nil || len(raw) > event.MaxPayloadBytes {
		tb.Fatalf("%d bytes, %v", len(raw), err)
	}
	return eventOf(string(raw))
}

// Every expensive expression stops at a limit, with an error that names it.
func TestExpressionsAreBounded(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	r, _, _ := inMemory(t)
	put(t, r, studio("s", ""))
	ev := largest(t)
	const tooMuch, tooLarge, tooLong = "work limit", "memory budget", "a string of more than"
	for source, want := range map[string]string{
		// Loops.
		`all(payload.l, all(payload.l, # >= 0))`:                              tooMuch,
		`any(1..90, any(1..90, any(1..90, any(1..90, # < 0))))`:               tooMuch,
		`reduce(payload.l, #acc + count(payload.l, # > 1), 0) > 0`:            tooMuch,
		`len(sortBy(payload.l, len(filter(payload.l, # > 1)))) > 0`:           tooMuch,
		`all(payload.l, not (payload.a contains "ab"))`:                       tooMuch,
		`all(payload.l, payload.a == payload.c)`:                              tooMuch,
		`all(payload.l, payload.b > payload.c)`:                               tooMuch,
		`all(payload.l, payload.l == payload.l)`:                              tooMuch,
		`all(payload.l, -1 not in payload.l)`:                                 tooMuch,
		`all(payload.l, len(upper(payload.a)) > 0)`:                           tooMuch,
		`all(payload.l, not (payload.a matches "x$"))`:                        tooMuch,
		`payload.a matches "(a?){60}(a*)*b"`:                                  tooMuch,
		`all(payload.l, date(payload.a) > occurredAt)`:                        "invalid date",
		`all(payload.l, duration("1h" + repeat("0", 1000)) > duration("1h"))`: "missing unit",
		`all(payload.l, occurredAt.Format(payload.a) != "")`:                  tooMuch,
		`len(split(payload.a, "")) + len(split(payload.b, "")) + len(split(payload.c, "")) + len(split(payload.a, "")) + len(split(payload.a, "")) > 0`: tooMuch,
		`any(payload.l, any(payload.l, any(payload.l, false)))`:                                         tooMuch,
		`all(payload.l, all(payload.l, all(payload.l, occurredAt.UTC() == occurredAt)))`:                tooMuch,
		`all(payload.l, all(payload.l, date("2027-06-12") != nil))`:                                     tooMuch,
		`all(payload.l, trim(payload.a, "bcdefghijklmnopqrstuvwxyz") != "")`:                            tooMuch,
		`all(payload.l, indexOf(payload.a, payload.b) < 0 and replace(payload.a, payload.b, "") != "")`: tooMuch,
		`toJSON(reduce(1..50000, [#acc], 1)) == ""`:                                                     "max depth",
		// Elements.
		`len(1..700000) > 1`:                                       tooLarge,
		`len(1..400000) + len(1..400000) > 1`:                      tooLarge,
		`len(map(1..400, 1..2000)) > 1`:                            tooLarge,
		`len(reduce(1..20, concat(#acc, #acc), [1, 2])) > 1`:       tooMuch,
		`len(concat(payload.l, payload.l, 1..310000)) > 1`:         tooLarge,
		`len(flatten(reduce(1..60, [#acc, #acc], [1]))) > 1`:       tooMuch,
		`string(reduce(1..60, [#acc, #acc], 1)) == ""`:             tooMuch,
		`toJSON(reduce(1..60, {{"a": #acc, "b": #acc}}, 1)) == ""`: tooMuch,
		// Texts.
		`len(reduce(1..40, #acc + #acc, "x")) > 1`: tooLarge,
		`let a = payload.a; let b = a + a + a + a; let c = b + b + b + b; let d = c + c + c + c; len(d + d + d + d) > 1`: tooLarge,
		`repeat(payload.a, 1000) == ""`:                    tooLong,
		`repeat("ab", 9223372036854775807) == ""`:          tooLong,
		`replace(payload.a, "a", payload.b) == ""`:         tooLong,
		`replace(payload.a, "", payload.b, 100) == ""`:     tooLong,
		`join(map(payload.l, payload.a), payload.a) == ""`: tooMuch,
		`join(split(payload.a, ""), payload.b) == ""`:      tooLong,
		`join(map(1..9, payload.a)) == ""`:                 tooLong,
	} {
		_, delivered, err := try(t, r, mapped("m", source, nil), ev)
		var at *registry.ExpressionError
		if !delivered || !errors.As(err, &at) || !strings.Contains(at.At.Reason, want) {
			t.Errorf("%s: %t, %v; want %s", source, delivered, err, want)
		}
		if at != nil && len([]rune(err.Error())) > 600 {
			t.Errorf("%s: the error has %d bytes", source, len(err.Error()))
		}
	}
	// Ordinary work on the largest payload stays within the limits.
	for _, source := range []string{
		`len(payload.a + payload.b + payload.c) > 1`, `len(string(payload)) > 1`, `len(groupBy(payload.l, int(#) % 3)) == 3`,
	} {
		if _, delivered, err := try(t, r, mapped("m", source, nil), ev); !delivered || err != nil {
			t.Errorf("%s: %t, %v", source, delivered, err)
		}
	}
	// The size of a field's value is checked before it is encoded.
	for source, want := range map[string]string{
		`map(1..20000, payload.a)`:          "payload limit",
		`reduce(1..60, [#acc, #acc], 1)`:    "payload limit",
		`payload.a + payload.b + payload.c`: "the resulting payload has",
	} {
		_, _, err := try(t, r, mapped("m", "", map[string]string{"f": source}), ev)
		if !errors.As(err, new(*registry.ExpressionError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %s", source, err, want)
		}
	}
	// All expressions of a mapping share one budget.
	fields := map[string]string{}
	for name := range strings.SplitSeq("abcdefghijkl", "") {
		fields[name] = `count(payload.l, # > 1 and # > 2 and # > 3)`
	}
	if _, _, err := try(t, r, mapped("m", "", fields), ev); err == nil || !strings.Contains(err.Error(), tooMuch) {
		t.Errorf("twelve loops: %v", err)
	}
}

// Typical expressions stay within the limits even for the largest payload.
func TestLargestPayloadIsWithinTheBounds(t *testing.T) {
	t.Parallel()
	r, _, _ := inMemory(t)
	put(t, r, studio("s", ""))
	ev := largest(t)
	for _, source := range []string{
		`any(payload.l, # == 8999)`,
		`len(filter(payload.l, # > 10 and # < 100 or # == 7)) == 90`,
		`sum(map(payload.l, # * 2)) == 80991000`,
		`sort(payload.l, "desc")[0] == 8999`,
		`payload.b matches "(?i)aaab$" and payload.b contains "ab" and payload.a != payload.b`,
		`len(toJSON(payload.l)) > 40000`,
	} {
		if _, delivered, err := try(t, r, mapped("m", source, nil), ev); err != nil || !delivered {
			t.Errorf("%s: %t, %v", source, delivered, err)
		}
	}
}

// FuzzExpression checks that any source terminates, and that every error has a position.
func FuzzExpression(f *testing.F) {
	for _, source := range []string{
		`payload.guestCount > 100 and vars.supplierId == "42"`, `map(payload.l, {{"a": #, "b": payload.s}})`,
		`let a = 1; a + 2`, `reduce(payload.l, #acc + #, 0)`, `payload.s matches "a+"`, `$env`, `date(payload.s)?.Year()`,
		`repeat("a", 10) + join(split(payload.s, ""), "-")`, `if true { 1 } else { 2 }`, "`raw`", `1..10 | filter(# > 5) | first()`,
		`occurredAt.In(timezone("Europe/Paris"))`, `{"a": [1, {"b": nil}]}`, `not (1 in [1])`, `"x" ?? 1 ? 2 : 3`, `//`, `#`, `\x00`,
	} {
		f.Add(source)
	}
	store := registry.Store{Config: newMemory(), Secrets: newMemory()}
	r := open(f, store, newSealer(f), zerolog.Nop())
	put(f, r, studio("s", ""))
	ev := eventOf(`{"guestCount":120,"l":[1,2,3],"s":"text"}`)
	f.Fuzz(func(t *testing.T, source string) {
		for _, m := range []event.Mapping{mapped("m", source, nil), mapped("m", "", map[string]string{"f": source})} {
			trial, err := r.Try(m)
			if err == nil {
				for _, match := range trial.Resolve(ev) {
					var out *event.Event
					if out, err = match.Event(ev); err == nil && !json.Valid(out.Payload) {
						t.Fatalf("made %s", out.Payload)
					}
				}
			}
			if at, ok := errors.AsType[*registry.ExpressionError](err); ok && (at.At.Line < 1 || at.At.Column < 1 || at.At.Reason == "") {
				t.Fatalf("%+v", at)
			}
		}
	})
}
