package event

import "strings"

// AgencySubject returns the data subject for everything of an agency. Only the IDs that the agency has chosen and its channels
// mention it, so that prose or a web address in someone else's data does not.
func AgencySubject(agency string) *DataSubject { return &DataSubject{Agency: agency} }

// IsAgency reports whether the subject is a whole agency.
func (s *DataSubject) IsAgency() bool { return s.Agency != "" && s.Wedding == "" && s.Person == "" }

// Limited reports whether the subject is a couple or a person, as far as one agency holds their data.
func (s *DataSubject) Limited() bool { return s.Agency != "" && !s.IsAgency() }

// Covers reports whether a search for the subject includes an owner's data.
func (s *DataSubject) Covers(owner map[string]string) bool {
	return !s.Limited() || AgencyOf(owner) == s.Agency
}

// AgencyIn returns the agency that has a channel, or that has chosen an ID in it. name may also be an ID, or an owner in the form
// of [TenantOf]. AgencyIn returns "" for any other text.
func AgencyIn(name string) string {
	if !strings.Contains(name, "agency") || strings.ContainsAny(name, " \n@") {
		return ""
	}
	if agency := AgencyOfChannel(name); agency != "" {
		return agency
	}
	for id := range strings.FieldsFuncSeq(name, func(r rune) bool { return strings.ContainsRune(":=,", r) }) {
		if agency := AgencyOfID(id); agency != "" && ValidSegment(id) {
			return agency
		}
	}
	return ""
}
