package keeper_test

import (
	"cmp"
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

func asJSON(t *testing.T, v any) string {
	t.Helper()
	data, err := event.Encode(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// populate sets every exported field below v, down to a depth.
func populate(v reflect.Value, depth int) {
	if depth == 0 || !v.CanSet() {
		return
	}
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1_800_000_000, 123).In(time.FixedZone("", 7200))))
	case v.Type() == reflect.TypeFor[json.RawMessage]():
		v.SetBytes([]byte(`{"a":1}`))
	case kind == reflect.String:
		v.SetString("Zoë")
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt(), v.CanUint(), v.CanFloat():
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem(), depth-1)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		populate(v.Index(0), depth-1)
	case kind == reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		populate(key, depth)
		populate(value, depth-1)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			populate(field, depth)
		}
	}
}

// The binary codec must carry whatever JSON does, also when a type gains a field.
func TestBinaryFormHasEveryField(t *testing.T) {
	t.Parallel()
	for _, sent := range []any{new(keeper.Apply), new(keeper.Report), new(keeper.Result), new(event.Delivery), new(event.Event)} {
		for depth := range 8 { // the shallow ones have pointers to zero values
			populate(reflect.ValueOf(sent).Elem(), depth)
			received := reflect.New(reflect.TypeOf(sent).Elem()).Interface()
			data, err := remote.Marshal(sent)
			if err = cmp.Or(err, remote.Unmarshal(data, received)); err != nil {
				t.Fatalf("%T: %v", sent, err)
			}
			if got, want := asJSON(t, received), asJSON(t, sent); got != want {
				t.Fatalf("%T arrived as\n%.2000s\nwant\n%.2000s", sent, got, want)
			}
		}
	}
}
