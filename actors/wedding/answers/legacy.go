package answers

import "slices"

// AdoptComments adds a remark for each comment that release 1.2 has stored only with its answer, where the next change would hide it, and
// reports whether there was one. It sends no notification.
func (bk *Book) AdoptComments() (adopted bool) {
	for _, key := range bk.oldCommenters() {
		if answer := bk.People.Get(key).Answer; bk.Remarks.lacksRemark(key, answer.Comment) {
			bk.Remarks.keepComment(key, answer)
			adopted = true
		}
	}
	return adopted
}

// oldCommenters returns the sorted keys of the people whose answer has a comment, and no version, as in release 1.2.
func (bk *Book) oldCommenters() (keys []string) {
	for key, p := range *bk.People {
		if p.Version == 0 && p.Answer != nil && p.Answer.Comment != "" {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// lacksRemark reports whether a person's comment has never been a remark.
func (rs Remarks) lacksRemark(key, comment string) bool {
	own := rs.Of(key)
	if len(own) >= maxPersonRemarks || len(*rs.List) >= maxRemarks { // it may have made room for newer ones
		return false
	}
	return !slices.ContainsFunc(own, func(r *Remark) bool { return r.Kind == RemarkComment && r.Text == comment })
}
