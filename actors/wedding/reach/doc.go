// Package reach says how a wedding's participants can be reached, and which facts the mappings let through to them.
//
// It is the rules' only view of the installation's configuration.
package reach
