package expression

import (
	"bytes"
	"encoding/json"

	"github.com/expr-lang/expr/types"
)

// ResponseNames returns the variables that describe an HTTP response.
func ResponseNames() Names {
	return Names{"status": types.Int, "response": types.Any, workName: types.Any}
}

// ResponseValues returns the values for ResponseNames.
func ResponseValues(status int, body []byte) Values {
	return Values{"status": status, "response": bodyValue(body), workName: &budget{left: workBudget}}
}

// RequestNames returns the variables that describe an incoming webhook.
func RequestNames() Names { return Names{"body": types.Any, workName: types.Any} }

// RequestValues returns the values for RequestNames.
func RequestValues(body []byte) Values {
	return Values{"body": bodyValue(body), workName: &budget{left: workBudget}}
}

// bodyValue decodes a body. One that is not JSON is a string.
func bodyValue(body []byte) (value any) {
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	if !json.Valid(body) || d.Decode(&value) != nil {
		return string(body)
	}
	return convertNumbers(value)
}
