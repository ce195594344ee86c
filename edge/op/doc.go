// Package op declares the API's operations.
//
// A service in edge/service declares each of its operations once, with a route, the required scopes and a function. [Add] returns
// that function with its checks: the caller's scopes, the body's schema, a time limit, and the conversion of errors to problems.
// The pages, the importer and the outbox call that result. Package api serves the same declarations over HTTP, and derives the
// OpenAPI document from them.
//
// The caller travels in the context; see [WithCaller]. A context without one has no permissions.
//
// The package starts no goroutine.
package op
