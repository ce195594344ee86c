package ingest

import "github.com/wedsync/wedsync/edge/problem"

// CheckObject returns a [*Reject] unless body is a single well-formed JSON object in UTF-8, within the limits
// and without duplicate keys. A webhook must pass this check before its adapter reads it.
func CheckObject(body []byte, l Limits) error { return checkBody(body, l, false) }

// CheckObjectOrArray is like [CheckObject], but also accepts an array.
func CheckObjectOrArray(body []byte, l Limits) error { return checkBody(body, l, true) }

func checkBody(body []byte, l Limits, lists bool) error {
	if len(body) > l.Bytes {
		return reject(problem.BodyTooLarge, "the body is %d bytes; the limit is %d", len(body), l.Bytes)
	}
	s := scanner{limits: l, lists: lists}
	if _, rej := s.run(body); rej != nil {
		return rej
	}
	return nil
}
