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

// ResponseValues returns the values for ResponseNames. A body that is not JSON is a string.
func ResponseValues(status int, body []byte) Values {
	var response any
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	if !json.Valid(body) || d.Decode(&response) != nil {
		response = string(body)
	}
	return Values{"status": status, "response": convertNumbers(response), workName: &budget{left: workBudget}}
}
