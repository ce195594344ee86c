package weddings

import (
	"errors"
	"fmt"
)

// Read is like Inspect, but an open question is an error, and an error comes without a table.
func Read(raw []byte, o Options) (*Table, error) {
	t, err := Inspect(raw, o)
	if err != nil {
		return nil, err
	}
	for _, q := range t.Questions {
		if q.Answer == "" {
			err = errors.Join(err, fmt.Errorf("the question %s is open: %s", q.ID, q.Text))
		}
	}
	if err != nil {
		return nil, err
	}
	return t, nil
}
