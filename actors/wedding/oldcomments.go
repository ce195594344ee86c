package wedding

import "slices"

// AdoptComments adds a remark for each comment that 6fb8f1f3 has stored only with its answer, where the next change would
// hide it, and reports whether there was one. It notifies nobody. The same record always gets the same remarks, so readers
// need not store them.
func (w *Wedding) AdoptComments() (adopted bool) {
	for _, key := range w.oldCommenters() {
		if answer := w.People[key].Answer; w.lacksRemark(key, answer.Comment) {
			w.keepComment(key, answer)
			adopted = true
		}
	}
	return adopted
}

// HasOldComments reports whether AdoptComments may have changed the record.
func (w *Wedding) HasOldComments() bool { return len(w.oldCommenters()) > 0 }

// oldCommenters returns the sorted keys of the people whose answer has a comment, and no version, as in 6fb8f1f3.
func (w *Wedding) oldCommenters() (keys []string) {
	for key, p := range w.People {
		if p.Version == 0 && p.Answer != nil && p.Answer.Comment != "" {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// lacksRemark reports whether a person's comment has never been a remark.
func (w *Wedding) lacksRemark(key, comment string) bool {
	own := w.remarksOf(key)
	if len(own) >= maxPersonRemarks || len(w.Remarks) >= maxRemarks { // it may have made room for newer ones
		return false
	}
	return !slices.ContainsFunc(own, func(r *Remark) bool { return r.Kind == RemarkComment && r.Text == comment })
}
