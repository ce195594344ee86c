// Package bystander tests that one customer's trouble never reaches another. It has only tests.
//
// Each row of the table in disturbances_test.go starts the program that WEDSYNC_BINARY names, or else bin/wedsync, and causes
// trouble for strangers. Meanwhile the bystander, a florist whose wedding is months away, goes on as usual: her product
// publishes notes for her webhook, her planner's edits reach her webhook and her mailbox, and a WebSocket client chats. Her mail
// goes through the same account as the strangers'.
//
// A row fails if
//
//   - a request of the bystander is refused, or arrives out of order or not at all;
//   - three quarters of the strangers' backlog are sent while one of those requests waits (with stuck vendors, the request
//     must also have waited for three quarters of the disturbance so far);
//   - the bystander's integrations are paused, fail, or have a dead letter or an incident, or the mail account is paused;
//   - a node runs out of files, or steps aside; or
//   - the disturbance did not happen, or was over before the bystander was served.
//
// None of these checks has a time limit. With the flag -full, the rows run at their full sizes, a wait of more than five seconds
// fails too, and a table of the longest waits is printed. That needs an idle machine; see "make bench-bystander".
package bystander
