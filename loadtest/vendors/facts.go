package vendors

import (
	"encoding/json"
	"fmt"
	"time"
)

// FactsOf reads a call to a photography CRM, a venue system or the generic webhook. It returns the couple's ID and the
// values of ceremonyTime, guestCount and setupTime that the call has, with times in UTC. The ID is empty for any other
// call.
func (s *Set) FactsOf(r Receipt) (couple string, facts map[string]string) {
	var body map[string]any
	if json.Unmarshal(r.Body, &body) != nil {
		return "", nil
	}
	data, _ := body["data"].(map[string]any)
	var words venueWords
	switch v := s.Lookup(r.Vendor).(type) {
	case *StudioCloud, *IrisWorks, *ShootQ:
		data, words = body, venueWords{client: "client_id", start: "shoot_date"}
	case *AnySystem:
		words = venueWords{client: "coupleId", start: "ceremonyTime", guests: "guestCount", setup: "setupTime"}
	case interface{ fieldNames() venueWords }:
		words = v.fieldNames()
	default:
		return "", nil
	}
	facts = map[string]string{}
	for fact, field := range map[string]string{"ceremonyTime": words.start, "guestCount": words.guests, "setupTime": words.setup} {
		if value := data[field]; value != nil {
			facts[fact] = FactValue(value)
		}
	}
	couple, _ = data[words.client].(string)
	return couple, facts
}

// FactValue returns a decoded JSON value in the form that FactsOf uses.
func FactValue(value any) string {
	text := fmt.Sprint(value)
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return t.UTC().Format(time.RFC3339)
	}
	return text
}

func (v *venue) fieldNames() venueWords { return v.words }
