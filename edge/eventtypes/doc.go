// Package eventtypes is the catalog of event types. Each type has a title and a payload schema, and may have a message.
// The types that vendors support are built in. Users can add custom types or override
// built-in ones. Custom types are stored in the log, and every node watches them.
//
// A [Catalogue] from [Open] runs one goroutine, which watches the log until Close.
package eventtypes
