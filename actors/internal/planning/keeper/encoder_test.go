package keeper_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/planning/keeper"
	"github.com/wedsync/wedsync/actors/internal/rules/facts"
	"github.com/wedsync/wedsync/actors/internal/rules/tracking"
	"github.com/wedsync/wedsync/actors/wedding"
)

// fillInSteps sets everything in a value, in place, and calls changed after each step.
func fillInSteps(t *testing.T, path string, v reflect.Value, changed func(path string)) {
	t.Helper()
	set := func(value reflect.Value) {
		v.Set(value.Convert(v.Type()))
		changed(path)
	}
	switch kind := v.Kind(); {
	case strings.HasSuffix(path, ".Former.Former"): // the type is recursive
	case v.Type() == reflect.TypeFor[time.Time]():
		at := time.Unix(1_800_000_000, 0).UTC()
		set(reflect.ValueOf(at.Add(time.Nanosecond)))
		set(reflect.ValueOf(at))
		set(reflect.ValueOf(at.In(time.FixedZone("", 3600))))
	case kind == reflect.String:
		set(reflect.ValueOf(`"é"`))
		set(reflect.ValueOf(`"è"`))
	case kind == reflect.Bool:
		set(reflect.ValueOf(true))
	case v.CanInt(), v.CanUint():
		set(reflect.ValueOf(1))
		set(reflect.ValueOf(2))
	case kind == reflect.Pointer:
		set(reflect.New(v.Type().Elem()))
		fillInSteps(t, path, v.Elem(), changed)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() { // the others are not stored
				fillInSteps(t, path+"."+field.Name, v.Field(i), changed)
			}
		}
	case kind == reflect.Slice:
		set(reflect.MakeSlice(v.Type(), 0, 0))
		set(reflect.MakeSlice(v.Type(), 2, 2))
		fillInSteps(t, path, v.Index(0), changed)
		reflect.Swapper(v.Interface())(0, 1)
		changed(path)
	case kind == reflect.Map:
		set(reflect.MakeMap(v.Type()))
		value := reflect.New(v.Type().Elem()).Elem()
		v.SetMapIndex(reflect.ValueOf(`"other"`), value)
		fillInSteps(t, path, value, func(path string) {
			v.SetMapIndex(reflect.ValueOf("key"), value)
			changed(path)
		})
		v.SetMapIndex(reflect.ValueOf("key"), reflect.Value{})
		v.SetMapIndex(reflect.ValueOf("renamed"), value)
		changed(path)
	default:
		t.Fatalf("%s has the type %v; add it to hashValue and to this test", path, v.Type())
	}
}

func TestEncoderNoticesAChangeOfAnyField(t *testing.T) {
	t.Parallel()
	var encoder keeper.Encoder
	w := &wedding.Wedding{V: event.Version, ID: "w1"}
	for _, name := range []string{"Facts", "History", "Sheets", "Participants", "Recipients", "People", "Remarked"} {
		fillInSteps(t, name, reflect.ValueOf(w).Elem().FieldByName(name), func(path string) {
			var got, want any
			text, err1 := keeper.EncodeNext(&encoder, w)
			whole, err2 := event.Encode(w)
			err := errors.Join(err1, err2, json.Unmarshal(text, &got), json.Unmarshal(whole, &want))
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("after a change of %s: %v\ngot  %s\nwant %s", path, err, text, whole)
			}
		})
	}
}

func BenchmarkEncodeAfterOneResult(b *testing.B) {
	w := &wedding.Wedding{Facts: map[string]*facts.Fact{}}
	stamp := event.Stamp{At: 1_800_000_000_000_000, Accepted: 1_800_000_000_000_000, Seq: 1000}
	for i := range 30 {
		name, value := fmt.Sprint("item:", i), `{"title":"Speeches","after":"ceremony","offset":90,"participants":["band"]}`
		w.Facts[name] = &facts.Fact{Claims: []facts.Claim{{Value: value, Stamp: stamp, Source: "api"}}}
		w.History = append(w.History, facts.Change{FactChange: event.FactChange{Fact: name, Value: "Speeches"}, Stamp: stamp})
		held := facts.DeliveredValue{Value: "2027-06-12T15:00:00+02:00", Stamp: stamp}
		w.Recipient(tracking.Address{Integration: fmt.Sprint(i / 2)}).Holds = map[string]facts.DeliveredValue{"start": held, "end": held, "setup": held}
	}
	var encoder keeper.Encoder
	for name, encode := range map[string]func() ([]byte, error){
		"whole":   func() ([]byte, error) { return event.Encode(w) },
		"changes": func() ([]byte, error) { return keeper.EncodeNext(&encoder, w) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				w.Recipients[0].Finished++
				if _, err := encode(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
