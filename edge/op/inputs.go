package op

// Body is the input of an operation that has only a body.
type Body[T any] struct{ Body T }

// BodyOf returns the input that has a body.
func BodyOf[T any](body T) Body[T] { return Body[T]{body} }

// None is the input of an operation that takes nothing.
type None struct{}

// Wedding is the input of an operation that takes only a wedding.
type Wedding struct {
	ID string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
}

// WeddingWith is a request about a wedding that has a body.
type WeddingWith[T any] struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body T
}

// ForWedding returns the input that has a body for a wedding.
func ForWedding[T any](id string, body T) WeddingWith[T] { return WeddingWith[T]{id, body} }
