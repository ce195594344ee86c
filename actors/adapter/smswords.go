package adapter

import (
	"maps"
	"slices"
	"strings"
)

// inGSM replaces the characters of our own wording that are outside GSM-7 (3GPP TS 23.038). A single one would more than
// double the cost of a message. What users wrote is not changed.
func (t noticeBuilders) inGSM() noticeBuilders {
	fold := strings.NewReplacer(
		nbsp, " ", "’", "'", "º", "", "á", "a", "í", "i", "ó", "o", "ú", "u", "â", "a", "ê", "e", "î", "i", "ô", "o", "û", "u", "ç", "c", "À", "A",
	).Replace
	all := noticeBuilders{}
	for code, builder := range t {
		w := *builder.words
		for _, s := range []*string{&w.outageAdvice, &w.updates, &w.severalWeddings, &w.more, &w.was, &w.yes, &w.colon, &w.dateTime, &w.firstDay} {
			*s = fold(*s)
		}
		for _, list := range []*[]string{&w.weekdays, &w.months} {
			*list = slices.Clone(*list)
			for i, s := range *list {
				(*list)[i] = fold(s)
			}
		}
		for _, table := range []*map[string]string{&w.titles, &w.labels, &w.phrases} {
			*table = maps.Clone(*table)
			for key, s := range *table {
				(*table)[key] = fold(s)
			}
		}
		all[code] = newNoticeBuilder(&w)
	}
	return all
}
