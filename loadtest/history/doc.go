// Package history converts the results of a test run into the types of package checker: publish outcomes, the
// log's final contents, and the rows in ClickHouse.
package history
