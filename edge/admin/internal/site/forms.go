package site

import (
	"crypto/rand"
	"errors"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

// ReadOwner parses a supplier ID such as "42", or pairs such as "supplierId=42, venueId=7".
func ReadOwner(text string) (map[string]string, error) {
	owner := map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		if pair = strings.TrimSpace(pair); pair == "" {
			continue
		}
		name, value, ok := strings.Cut(pair, "=")
		if !ok && !strings.HasSuffix(pair, "Id") { // a bare "supplierId" is an incomplete pair, not an ID
			name, value = "supplierId", pair
		}
		if name, value = strings.TrimSpace(name), strings.TrimSpace(value); name == "" || value == "" || strings.ContainsAny(value, " \t") {
			return nil, WrongField(problem.FieldInvalid, "owner", "enter an ID, such as 42 or venueId=7")
		}
		owner[name] = value
	}
	return owner, nil
}

// DescribeVendor returns a vendor's description, which lists its settings and secrets.
func DescribeVendor(vendor string) (contract.Description, error) {
	a, err := adapter.Lookup(vendor)
	if err != nil {
		return contract.Description{}, problem.New(problem.IntegrationInvalid, "%v", err)
	}
	return a.Describe(), nil
}

// WrongText formats a validation error with the field's label.
func WrongText(d contract.Description, wrong problem.Field) string {
	name := wrong.Field
	for kind, fields := range map[string][]contract.Field{integrations.SettingField: d.Settings, integrations.SecretField: d.Secrets} {
		for _, f := range fields {
			if kind+f.Name == wrong.Field {
				name = f.Label
			}
		}
	}
	return name + " " + wrong.Reason
}

// HintOf returns the placeholder of a vendor's setting.
func HintOf(f contract.Field) string {
	switch {
	case f.Default != "":
		return f.Default
	case f.Example != "":
		return "such as " + f.Example
	}
	return ""
}

// FormProblem converts an error from parsing a form into a problem.
func FormProblem(err error) error {
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return problem.Of(err)
	}
	return problem.New(problem.FieldInvalid, "the form could not be read; reload the page")
}

// NewForm returns an idempotency token for a form that creates an object. The token is part of the page's URL, so
// going back or clicking twice leads to the existing object instead of creating another.
func NewForm() string { return rand.Text() }

// WrongField returns a problem that is shown next to one form field.
func WrongField(code, field, reason string) error {
	return WrongFields(code, reason, []problem.Field{{Field: field, Reason: reason}})
}

// WrongFields returns a problem that is shown next to several form fields.
func WrongFields(code, detail string, wrong []problem.Field) error {
	p := problem.New(code, "%s", detail)
	p.Errors = wrong
	return p
}

// Pair is a label with its value.
type Pair struct{ Label, Value string }
