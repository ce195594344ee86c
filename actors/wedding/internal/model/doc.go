// Package model holds a seeded test of the rules in package wedding. It has only test files; see docs/develop/testing.md.
//
// A seed plays one wedding with three suppliers in virtual time. The test stands in for the wedding's keeper, the
// dispatcher of its notices, the mappings and the vendors, and wakes the wedding only when the keeper would. An oracle
// keeps its own account of the true values, of what each message said and of what each person did. It compares plain
// strings, and uses none of the comparisons in package wedding.
//
// # Steps
//
// Suppliers join, leave, return, change addresses, bounce, decline, reply and confirm, also late or to old messages. Facts
// change on one channel or on all, and are cleared or postponed. Mappings filter, some suppliers prefer one method,
// deliveries are reordered, repeated or dead-lettered, responses are lost, and the node crashes and routes events
// again. In three seeds of four, the planner also adds, moves, reassigns and removes items, names people for the ceremony,
// publishes lists, and lets the day run late.
//
// # Rules
//
//   - Rule 1, checked after every step: A row is confirmed only if the person's last answer is yes and covers every current
//     value that concerns them. Preflight does not count a person with an unread reply.
//   - Rule 2, checked once everything is delivered: Each participant has those values or appears in preflight. One who is
//     kept up to date, reachable and unfiltered has them, without duplicate or endless updates, and her last message at any
//     address is true. A wedding without participants is a finding, and so is a skipped delivery that stays pending.
//   - Rule 3, checked after every step: No decline, comment or reply is lost. Those beyond the limit are counted.
//   - Rule 4, checked after each edit: A participant whom a change of the run sheet does not concern stays
//     confirmed, provided that the wedding has a start. If she is up to date, she gets at most a new invitation.
//   - Rule 5, checked after every step of TestBookings, in which every kind of source also cancels, confirms and reassigns
//     bookings, with varied and missing IDs: A row says "not coming" if all of her own bookings are cancelled, and never after a
//     confirmation. If others have cancelled anything since, or an item has lost its last supplier, the wedding needs the planner.
//     Acknowledging a cancellation confirms nothing.
//
// "make simulate-bugs" puts each bug of mutation_test.go into the real code, and fails unless one of the first 5,000 seeds
// finds it.
//
// # Scope
//
// Each message to a person comes from the real rule when its attempt begins. The test leaves out time zones,
// items on other days, suppliers' own lists, digests, quiet hours, bounces that are reported after delivery, merged
// weddings, and events that are routed again after a removal. The season test plays a real node instead, but misses several of
// those bugs. It has no "maybe", no answers to old messages, no end times, and no check of rule 4.
package model
