package admin

import "crypto/rand"

// newForm returns an idempotency token for a form that creates an object. The token is part of the page's URL, so
// going back or clicking twice leads to the existing object instead of creating another.
func newForm() string { return rand.Text() }
