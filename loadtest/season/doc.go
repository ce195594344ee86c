// Package season tests that what suppliers receive is true. It has only tests, which docs/develop/testing.md explains how to run.
//
// A seed and a set of features make a script: rounds of operations, each followed by a rest. The script is played against
// real nodes on a manual clock, through the HTTP API. After each rest, the oracle compares what arrived at the simulated
// vendors with the wedding, the planner's table and the SLO's counts.
//
//	script ──> operations ──> nodes ──> mail, SMS, chat, CRM ──> evidence ──> checks ──> story
//	                            └─────> wedding, table, SLO ────────┘
//
// The oracle imports none of the product's rules. It reads messages as text, as a supplier does.
//
// Three tables define the test: operations, checks and combinations.
//
// A seed enters a wedding with three suppliers, and plays three rounds of six operations through the HTTP API. After each
// round, the vendors recover, some days pass, and the checks run.
//
// # Checks
//
// Most checks run for each supplier who has been on a wedding. Each passes under this condition:
//
//   - wedding: The wedding has the values that were entered last, and a merge has left the supplier the item that she had.
//   - message: The last status, date, time, place, guest count and item times that she read are true. An SMS may leave a
//     change behind its link, except the status or the date. A minor change may wait for her next message. With the feature
//     recipes, some suppliers read only a Telegram chat, which can be down or lose responses.
//   - review: If she is confirmed, the places in her last schedule are true. So is the ceremony's time if it was changed with
//     the review's ticks, even if she does not attend.
//   - note: Each note for her has arrived, even in an outdated event, unless her mailbox has refused it. One that follows a
//     cancellation or her removal says so.
//   - refusal: Nothing of an event that was refused or withheld has reached her or her CRM.
//   - sender: Each message has the agency's name, and each mail its reply address.
//   - repeat: No mail has arrived twice, unless a response of her mail server was lost or a node was killed. Different
//     texts have different Message-IDs.
//   - backlog: Whatever has waited arrives as one message at each address. Reminders, a held note that an urgent message
//     has passed, and weddings that had a duplicate are exempt.
//   - calendar: A calendar that applies all her invitations has one entry for each of her days, with the right start and
//     place.
//   - feed: So has her feed.
//   - crm: A CRM that applies its webhooks in order has one open job with the wedding's values, or none if she is not
//     needed. With the feature resending, that holds after it has lost its data and was sent everything again.
//   - record: Her record in VSCO Workspace, Tripleseat or a bridge has the wedding's values, or is marked if she is not needed.
//     A booking keeps its own hours, and its row shows an edit whose webhook was lost. This needs the feature records, with
//     which systems send late, repeated and no webhooks, and fail for a moment. The feature recipes adds Airtable.
//   - row: The planner's table lists exactly the team, and no row still waits for a message.
//   - preflight: Preflight lists her exactly if she has not confirmed or her row needs attention.
//   - call: Her row's call times are the starts of those entries, which cover the items for her, her role and everybody.
//   - setup: The set-up time is on the wedding's date.
//   - warning: Preflight lists the schedule if two of her items overlap, or the ceremony has passed a fixed item.
//   - attention: Her decline needs the planner, and is in the preflight that reaches her first day.
//   - booking: Her row and her own list say "not coming" exactly if her booking is cancelled. Unless the product has done
//     that, the wedding needs the planner, and not everyone is confirmed. It also needs the planner if another booking stands.
//   - vacancy: Preflight lists her role after her removal, until she returns or the planner settles it.
//   - answer: A confirmed row means that she has agreed to the current values. An "ok" covers only what she has read. No
//     answer is lost, unless a duplicate has since told her other values.
//   - remark: Her comments, questions and replies are on her row, which needs attention. A yes by mail has none of the
//     words that it quotes.
//   - mirror: A product that applies each wedding.participant_changed has the states of the planner's table. This needs the
//     feature mirroring.
//   - result: Every event is settled, and each of its deliveries is delivered, or is skipped or dead-lettered with a
//     reason.
//   - slo: ClickHouse counts the deliveries that each vendor accepted or refused. If reminders or corrections are possible,
//     only those with a new value must count, and those that another message has included may. The command, the API and the
//     views agree. This needs the feature slo.
//
// Her messages and calendar may be wrong if her row warns the planner, but only if her last mail was refused or a duplicate
// has sent her away.
//
// # Requests that must not change a wedding
//
// With the features app, typos and overreach, guests publish updates, events have fields that only look like facts, updates have
// misspelled names or mistyped years, and suppliers try changes that are not theirs to make. Each such step checks at once that the
// wedding keeps its version, and that the error names the remedy. A proposal must say so in its HTTP response. Like a webhook that
// cannot be read, it must reach "Needs you". The planner then accepts or dismisses it.
//
// A form that is mapped to the participants must not change it either. It must appear once on the dashboard of each supplier who is
// coming and has the target's role, and on no other.
//
// say_test.go checks the opposite: a venue's capacity reaches the couple and the caterer, and a photographer's timeline the couple.
//
// # Screens
//
// A couple's, a supplier's and the planner's screen follow the live channels throughout a seed, and reconnect to any node.
// After each step and each rest, their lists, their weddings and the planner's tables must equal what the API returns to a
// key of the same viewer. The lists by date and by supplier, which the index selects, must agree with the stored weddings.
//
// # The bad night
//
// With the feature slo, a seed ends with ten new suppliers who each get an introduction or a change just before midnight.
// After midnight, mails bounce, a carrier drops texts, an admin pauses or deletes a CRM, and an outage ends. Each wedding's
// figures for the first day must match exactly what its supplier has received.
//
// # Kills
//
// The feature kills stops a node right after a change, or while a vendor is accepting one of its messages. The planner may
// undo the change as soon as the node is back. Node.Kill cuts the node off from the log, the vendors and the gossip, so it
// saves nothing more and releases no lease.
//
// # Restores
//
// With the feature restores, any step can take a backup. Usually it first stops every vendor, by an outage, a pause or quiet hours,
// and moves a wedding, so that each address and system has a pending delivery. A newer delivery may have finished since. Otherwise
// the backup follows a change immediately.
//
// The next steps are lost, until one of them or the end of the round restores the backup as the manual says. The vendors then work
// again, and up to three days pass. The planner repeats the lost requests, and reviews the weddings. These checks run meanwhile:
//
//   - pending: The pending list has a delivery for each person and system at the backup, and the same ones after the restore. The
//     incident counts them. After each rest, the list is empty and the incident is over.
//   - held: Nothing about a wedding reaches a vendor before the planner acts. Neither a new change nor another wedding's review
//     releases a delivery of the backup.
//   - news: A new date or a new supplier does not wait for the review.
//   - answer: A wedding without pending deliveries keeps its confirmations.
//
// A step can also move the nodes, by an offline backup or one with nothing missing. That must need no review.
//
// # The table of messages and rules
//
// TestEveryKindObeysEveryRule causes each kind of message once for each rule, and checks the mail that arrives. The kinds
// include digests, mails about several weddings, replays and backfills. The rules are the agency, the link, the language,
// unsubscribing, the budget, quiet hours, filters, transforms, the planner's row and the SLO. Each kind lists its
// exceptions.
//
// TestTableIsComplete fails if actors/wedding/outreach gains an outcome, or actors/planning/compose a step,
// that the table lacks.
//
// # Shared accounts
//
// accounts_test.go sends changes to 40 suppliers through one mail or SMS account, on one node and on three. It checks what
// arrives after limits, outages, a wrong password and mistyped addresses. The feature outages also lets a provider refuse
// every message.
//
// # Extending it
//
//   - To add an operation, edit operations_test.go. This changes the seeds of the combinations that have its feature.
//   - To add a feature, edit features_test.go, which lists them all
//   - To add a check, edit checks_test.go, and add a case in tamper_test.go that makes it fail
//   - To add a kind of message, or a rule, edit table_kinds_test.go or table_rules_test.go
//   - To follow a new wording of messages, edit the patterns in belief_test.go
//
// # Limits
//
//   - A killed node's embedded log server still closes its files. Chaos tests kill whole processes.
//   - The times of items come from the API, so the test judges only what follows from them.
//   - The planner accepts each proposal from a venue's booking. She dismisses only those from a bridge.
//   - A restore loses only the planner's changes, and she enters all of them again. With the feature slo, no backup is taken.
//   - It leaves out the content of call sheets, WhatsApp, Slack, Google Calendar and languages other than English.
package season
