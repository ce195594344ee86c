package input_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/input"
)

type publication struct {
	Type       string          `json:"type"`
	Payload    json.RawMessage `json:"payload"`
	ID         string          `json:"id"`
	OccurredAt time.Time       `json:"occurredAt"`
}

// Strict accepts what encoding/json accepts, with the same meaning.
func FuzzStrict(f *testing.F) {
	for _, seed := range []string{
		`{"type":"a.b","payload":{ "x" : "<\u00e9>" },"id":"1","occurredAt":"2027-06-12T16:00:00+02:00"}`,
		`{"Type":"a.b","payload":{}}`, `{"type":"a","type":"b","payload":{}}`, `{"type":"a","payload":null,"occurredAt":null}`,
		`{"type":"a","payload":{},"typo":1}`, `{"type":"a","payload":{}} {}`, `{"type":"\ud800","payload":{}}`, `{"type":"a"}`, `null`,
		`{"occurred_at":"2027-06-12T16:00:00Z"}`, `{"type":"a","Type":null}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var got, want publication
		err := input.Strict(data, &got)
		d := json.NewDecoder(bytes.NewReader(data))
		d.DisallowUnknownFields()
		accepted := json.Valid(data) && d.Decode(&want) == nil
		if accepted != (err == nil) {
			t.Fatalf("got the error %v, but encoding/json accepts the input: %v", err, accepted)
		}
		if accepted && !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestStrictErrorsReadLikeTheStandardOnes(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`[]`, `{"id":7}`, `{"id":true}`, `{"id":{}}`, `{"typo":1}`, `{"occurredAt":7}`, `{"occurredAt":"noon"}`} {
		d := json.NewDecoder(bytes.NewReader([]byte(text)))
		d.DisallowUnknownFields()
		want := input.Reason(d.Decode(&publication{}))
		if got := input.Reason(input.Strict([]byte(text), &publication{})); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestOnlyFieldsMustNotRepeat(t *testing.T) {
	t.Parallel()
	for text, repeated := range map[string]string{
		`{"list":[],"list":null}`:                "list",
		`{"list":[{"id":"1","ID":"2"}]}`:         "ID",
		`{"byName":{"a":{"id":"1","id":"2"}}}`:   "id",
		`{"byName":{"a":{},"a":{"id":"1"}}}`:     "",
		`{"list":[{"payload":[{"a":1,"a":2}]}]}`: "",
	} {
		var into struct {
			List   []publication           `json:"list"`
			ByName map[string]*publication `json:"byName"`
		}
		var want error
		if repeated != "" {
			want = &input.Error{Field: repeated, Reason: input.Repeated}
		}
		if got := input.Unmarshal([]byte(text), &into); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
