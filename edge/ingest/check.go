package ingest

import "github.com/wedsync/wedsync/edge/problem"

// CheckObject returns a *Reject unless body is one well-formed JSON object within the limits, in
// UTF-8 and without duplicate keys: what every vendor's webhook must be before its adapter reads it.
func CheckObject(body []byte, l Limits) error {
	if len(body) > l.Bytes {
		return reject(problem.BodyTooLarge, "the body is %d bytes; the limit is %d", len(body), l.Bytes)
	}
	var names [few][]byte
	s := scanner{limits: l, names: names[:0]}
	if _, rej := s.run(body); rej != nil {
		return rej
	}
	return nil
}
