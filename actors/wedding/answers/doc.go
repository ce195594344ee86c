// Package answers says what each person must confirm, and what that person has answered.
//
// Whatever a person sends back is an [Answer] or a [Remark]. Only an answer about the current values confirms. It still counts after a
// change that is minor for the person, and a decline lasts until it is withdrawn. A [Book] applies these rules, and a [Signer] makes
// the links by which people answer.
package answers
