// Package index keeps a summary of every wedding in each node's memory, for lists, searches and access checks.
//
// A wedding's keeper stores the result of [EncodeEntry] before it stores the wedding, and every node's [Index] follows those
// entries. An entry can therefore be a moment ahead of its wedding or behind it. The keeper repairs one that stays wrong; see
// [Index.Agrees]. The package starts no goroutines.
package index
