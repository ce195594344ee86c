// Package present builds the values that both the HTTP API and the live channels send, so that the two cannot differ. A whole
// wedding is presented by [wedding.Wedding.View]. The package checks no permissions.
package present
