package index

// sharedTexts keeps one copy of each text that entries have in common, such as a supplier's channel. It drops a text with
// its last use, so that nothing remains of an erased wedding.
type sharedTexts map[string]sharedText

type sharedText struct {
	text string
	uses int
}

// share returns a list that equals the given one, has no spare capacity, and uses the shared copies.
func (all sharedTexts) share(list []string) []string {
	if list == nil {
		return nil
	}
	shared := make([]string, len(list))
	for i, text := range list {
		s, ok := all[text]
		if !ok {
			s.text = text
		}
		s.uses++
		all[s.text] = s
		shared[i] = s.text
	}
	return shared
}

// release undoes share.
func (all sharedTexts) release(list []string) {
	for _, text := range list {
		s := all[text]
		s.uses--
		if s.uses > 0 {
			all[s.text] = s
		} else {
			delete(all, text)
		}
	}
}
