package event

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
)

// AgencyVar is the variable of an owner that is an agency.
const AgencyVar = "agencyId"

// AgencyOwner returns the owner that an agency is.
func AgencyOwner(agency string) map[string]string { return map[string]string{AgencyVar: agency} }

// AgencyID returns the full form of an ID that an agency has chosen for a wedding or a supplier, such as
// agency.rose.42. It returns id itself if that is in the full form, or if agency is empty. A valid ID that does not
// fit into a channel's segment with the prefix is replaced by its hash.
func AgencyID(agency, id string) string {
	if agency == "" || AgencyOfID(id) == agency {
		return id
	}
	prefix := "agency." + agency + "."
	if len(prefix+id) <= MaxSegmentBytes || !ValidSegment(id) {
		return prefix + id
	}
	sum := sha256.Sum256([]byte(id))
	return prefix + "0" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:hashedIDChars])
}

// hashedIDChars fills a segment after the prefix of the longest agency ID. It holds 95 bits.
const hashedIDChars = 19

// AgencyOfID returns the agency that has chosen an ID, or "".
func AgencyOfID(id string) string { return agencyAfter("agency.", id, ".") }

func agencyAfter(prefix, text, separator string) string {
	rest, ok := strings.CutPrefix(text, prefix)
	if agency, _, ends := strings.Cut(rest, separator); ok && ends {
		return agency
	}
	return ""
}

// AgencyOf returns the agency that an owner is, or that has chosen all of the owner's IDs. Otherwise it returns "".
func AgencyOf(owner map[string]string) (agency string) {
	if id := owner[AgencyVar]; id != "" && len(owner) == 1 {
		return id
	}
	for _, id := range owner {
		own := AgencyOfID(id)
		if own == "" || agency != "" && own != agency {
			return ""
		}
		agency = own
	}
	return agency
}

// PlannerChannelOf returns the prefix of the channels for an agency's planners, or PlannerChannel if agency is empty.
func PlannerChannelOf(agency string) string {
	if agency == "" {
		return PlannerChannel
	}
	return PlannerChannel + "agency:" + agency + ":"
}

// AgencyOfChannel returns the agency to which a channel or a pattern belongs, or "". An agency has the channels for its
// planners, and the usual channels of the couples and suppliers whose IDs it has chosen.
func AgencyOfChannel(name string) string {
	for _, family := range [...]string{"supplier:dashboard:", "couple:updates:", "wedding:updates:"} {
		if id, ok := strings.CutPrefix(name, family); ok && ValidSegment(id) {
			return AgencyOfID(id)
		}
	}
	return agencyAfter(PlannerChannel+"agency:", name, ":")
}

// SpansWeddings reports whether a pattern is one of those with which an agency maps all of its weddings.
func SpansWeddings(pattern string) bool {
	switch pattern {
	case "*:updates:*", "couple:updates:*", "couple:updates:{coupleId}", "wedding:updates:*", "wedding:updates:{weddingId}":
		return true
	}
	return false
}

// MayPlan reports whether an integration with the given owner may receive the events of one of the planner's channels.
func MayPlan(owner map[string]string, channel string) bool {
	agency := AgencyOfChannel(channel)
	isItsAgency := agency != "" && len(owner) == 1 && owner[AgencyVar] == agency
	return len(owner) == 0 || isItsAgency
}

// Agency returns the agency in whose name a message about the event is sent, or "".
func (ev *Event) Agency() string {
	if ev.Current != nil {
		return ev.Current.Agency
	}
	return AgencyOfChannel(ev.Channel)
}
