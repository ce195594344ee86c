// Package expression compiles and evaluates user-written expressions: the conditions and fields of mappings, and
// the bodies of webhooks. The language is Expr (expr-lang.org), with limits on work and memory and without access
// to the clock or to randomness. An event therefore gives the same result on every node and in every attempt.
//
// The package starts no goroutines. All types are safe for concurrent use, except Facts and Values.
package expression
