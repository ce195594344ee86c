package keeper

import "github.com/wedsync/wedsync/cluster/peers/remote"

// frequentMessage is the binary form of the commands that every change sends between nodes. One of them is set.
type frequentMessage struct {
	Key    string  `cbor:"1,keyasint"`
	Apply  *Apply  `cbor:"2,keyasint,omitempty"`
	Report *Report `cbor:"3,keyasint,omitempty"`
}

// IsFrequent reports whether a request has a binary form.
func IsFrequent(r Request) bool {
	switch r.Command.(type) {
	case *Apply, *Report:
		return r == Request{Command: r.Command}
	}
	return false
}

// MarshalFrequent encodes a request for which IsFrequent is true.
func MarshalFrequent(key string, r Request) ([]byte, error) {
	m := frequentMessage{Key: key}
	m.Apply, _ = r.Command.(*Apply)
	m.Report, _ = r.Command.(*Report)
	return remote.Marshal(m)
}

// UnmarshalFrequent is the inverse of MarshalFrequent. It fails unless data has a valid command.
func UnmarshalFrequent(data []byte) (key string, r Request, err error) {
	var m frequentMessage
	if err := remote.Unmarshal(data, &m); err != nil {
		return "", r, err
	}
	switch {
	case m.Apply != nil:
		r.Command = m.Apply
	case m.Report != nil:
		r.Command = m.Report
	}
	return m.Key, r, r.validate()
}
