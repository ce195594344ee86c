package weddings

import "strings"

// One row of a party's columns can have several suppliers. Each is an item.

// itemsOf returns the cells of each supplier, if a party's only cell has several entries, or its cells are lists of the same length.
// Otherwise it returns one nil item.
func (r *record) itemsOf(p *party) (items []map[*column]string) {
	split := func(c *column) []string { return strings.Split(r.at(c), ",") }
	r.item = nil
	hasOneCell := p.email == nil && r.at(p.name) != ""
	if hasOneCell && !p.venue && !r.export && !isCoupleRole(r.at(p.roles)) {
		for _, entry := range entriesIn(r.Lines(p.name.index)) {
			items = append(items, map[*column]string{p.name: entry})
		}
	}
	if len(items) > 1 {
		return items
	}
	n := len(split(p.email))
	if n == 1 || n != strings.Count(r.at(p.email), "@") || n != len(split(p.name)) {
		return []map[*column]string{nil}
	}
	items = make([]map[*column]string, n)
	for i := range items {
		items[i] = map[*column]string{p.phone: ""}
		for _, c := range []*column{p.name, p.email, p.roles, p.phone, p.status} {
			if list := split(c); len(list) == n {
				items[i][c] = strings.TrimSpace(list[i])
			}
		}
	}
	return items
}

// entriesIn splits a cell into parts that each end with an address and its remark. It returns nil unless there are several.
func entriesIn(cell string) (all []string) {
	if strings.Count(cell, "@") < 2 || isCode(cell) {
		return nil
	}
	pending := ""
	for _, part := range partsOf(cell) {
		pending = strings.TrimSpace(pending + " " + part)
		if emailInText.MatchString(part) {
			all = append(all, pending)
			pending = ""
		}
	}
	if len(all) > 0 && pending != "" {
		all[len(all)-1] += ", " + pending
	}
	return all
}
