package weddings

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/input/table"
)

// Supplier is someone who works on a row's wedding.
type Supplier struct {
	Name, Role, Email, Phone string
	Cancelled                bool
}

// candidate is a supplier in a row, who may not be booked.
type candidate struct {
	Supplier
	id     string // of her column, for questions
	line   int
	doubts doubts
	remark string // in her row, if it has raised no doubt
}

// at returns the text of a column, which may be nil.
func (r *record) at(c *column) string {
	if c == nil || c.Field == "" {
		return ""
	}
	if text, listed := r.item[c]; listed {
		return text
	}
	return r.At(c.index)
}

// people holds the suppliers and the partners whom a row names outside the couple's own columns.
type people struct {
	suppliers []candidate
	partners  []string // the names in a row about one of the couple
	addresses []string // and their addresses
}

// question applies a doubt about a row to each of its suppliers.
func (all *people) question(d doubtful) {
	d.id = "row." + d.id
	for i := range all.suppliers {
		all.suppliers[i].doubts.add(d)
	}
}

// venue returns the name of the supplier who is the venue, or "".
func (all *people) venue() string {
	for _, s := range all.suppliers {
		if s.isHired() && s.Name != s.Email && wordsOf(s.Role).are(venueWords) {
			return s.Name
		}
	}
	return ""
}

func (r *record) readPeople() (all people) {
	for _, p := range r.parties {
		for _, item := range r.itemsOf(p) {
			r.item = item
			r.readPerson(p, &all)
		}
	}
	r.item = nil
	return all
}

// readPerson adds a party's person to the couple or to the suppliers, or says why she is left out.
func (r *record) readPerson(p *party, all *people) {
	role := cmp.Or(r.at(p.roles), r.at(p.kinds), p.role)
	anybody := p.roles != nil && !p.subject.has(supplierWords)
	w := wordsOf(role)
	bystander := w.has(bystanderWords) && !w.has(venueWords) && tradeOf(w) == nil
	switch {
	case p.roles != nil && isCoupleRole(role) && !r.export:
		cell := r.personIn(p)
		all.partners = append(all.partners, withoutAddresses(cell))
		if r.at(p.email) == "" {
			all.addresses = append(all.addresses, r.addressesIn(strings.Join(emailInText.FindAllString(cell, -1), " "))...)
		}
		all.addresses = append(all.addresses, r.addressesIn(r.at(p.email))...)
	case anybody && bystander:
		r.leaveOut(r.personIn(p), fmt.Sprintf("%.40q is not a supplier's role", role))
	default:
		s, ok := r.readSupplier(p, role)
		bystanderAsSupplier := p.roles != nil && bystander
		unknownRole := anybody && !isTrade(s.Role) || bystanderAsSupplier
		switch {
		case r.export:
		case p.roles != nil && mayBeSubstitute(s.Role):
			s.doubts.add(unknownValue(supplierRole, s.Role, answerSkip))
		case p.roles != nil && isTrade(s.Role) && saysMoreThanTrade(wordsOf(s.Role)):
			s.doubts.add(unknownValue(supplierRole, s.Role, planned))
		case unknownRole:
			s.doubts.add(unknownValue(supplierRole, cmp.Or(s.Role, "no role"), guessHired(looksLikeBusiness(s.Name, s.Email))))
		}
		if ok {
			all.suppliers = append(all.suppliers, s)
		}
	}
}

func (r *record) personIn(p *party) string {
	return strings.TrimSpace(r.at(p.name) + " " + r.at(p.surname))
}

// readSupplier returns a party's supplier, and reports whether the row has one.
func (r *record) readSupplier(p *party, role string) (candidate, bool) {
	s := candidate{Role: role, id: cmp.Or(p.name, p.email).id, line: r.Line}
	cell := cmp.Or(r.at(p.company), r.personIn(p))
	var remarks []string
	switch {
	case r.export: // it has nothing but the name
		s.Name = cell
	case p.venue:
		v := readVenue(cell)
		s.Name = v.name
		if p.email == nil {
			s.Email = parseEntry(v.email).email
		}
	default:
		e, ok := r.readEntry(cell, p)
		if !ok {
			return s, false
		}
		remarks = r.takeEntry(&s, e, p)
	}
	remarks = append(remarks, r.readAddresses(p, &s.Supplier)...)
	r.readSupplierStatus(p, &s, remarks)
	typed := !r.export && !p.venue
	if typed && !isSuppliersName(s.Supplier, p) {
		s.doubts.add(r.doubt(s.id, s.Name, answerSkip))
	}
	s.Name = cmp.Or(s.Name, s.Email)
	if s.Name == "" || p.venue && s.Email == "" {
		return s, false
	}
	return s, true
}

// takeEntry gives a supplier what her cell says, and returns its remarks.
func (r *record) takeEntry(s *candidate, e entry, p *party) (remarks []string) {
	s.Name, s.Email, s.Phone = e.name, e.email, e.phone
	s.Role = cmp.Or(s.Role, e.role)
	if sharesCell := r.item != nil && p.email == nil; sharesCell { // the title cannot be the role of each entry
		s.Role = cmp.Or(e.role, s.Role)
		s.id += "." + table.Plain(e.email)
		if e.role == "" {
			s.doubts.add(r.doubt(s.id, r.at(p.name), guessHired(e.name != "")))
		}
	}
	remarks = e.remarks
	if remark := cutRemark(&s.Role); isTrade(remark) && !isTrade(s.Role) { // "Vendor - Florist"
		s.Role = remark
	} else {
		remarks = append(remarks, remark)
	}
	if e.name+e.email+e.phone == "" && len(e.remarks) == 0 { // "TBC" beside an address is not a booking
		remarks = append(remarks, r.openStatus(p.name))
	}
	return remarks
}

// readEntry takes a supplier's cell apart. It reports false if the cell is left out.
func (r *record) readEntry(cell string, p *party) (entry, bool) {
	if len(emailInText.FindAllString(cell, 2)) > 1 || isCode(cell) {
		r.table.Doubt(r.Line, "%.60q is not one supplier's name and address, so its addresses are left out; give each supplier a column or a row", cell)
		return entry{name: parseEntry(cell).name}, !isCode(cell)
	}
	e := parseEntry(cell)
	if _, isFlag := readFlag(e.name); isFlag || isPlaceholder(e.name) {
		e.name = ""
	}
	if e.email+e.phone+r.at(p.email) == "" && deniesSupplier(e.name) {
		r.leaveOut(cell, "it does not name a supplier")
		return entry{}, false
	}
	return e, true
}

// readSupplierStatus finds out from a supplier's status and the remarks in her cells whether she is booked.
func (r *record) readSupplierStatus(p *party, s *candidate, remarks []string) {
	status, doubt := r.statusOf(p)
	for i, text := range append([]string{status}, remarks...) {
		switch {
		case text == "" || stateOf(text) == planned:
		case isRefusal(text):
			s.Cancelled = true
			return
		case i == 0:
			s.doubts.add(unknownValue(supplierStatus, text, guessStatus(text, p.status)))
		default:
			s.doubts.add(unknownValue(supplierStatus, text, guessHired(isDetail(text))))
		}
	}
	s.doubts.add(doubt, p.doubt)
}

// isDetail reports whether a remark after a supplier's name is likely to be about her work, and not about her booking.
func isDetail(remark string) bool {
	if guess := leaning(remark); guess != "" {
		return guess == planned
	}
	return hasDigit(remark) || wordsOf(remark).has(detailWords, teamWords)
}

// statusOf returns the text of a party's status, or the reason to ask about a flag that is not set.
func (r *record) statusOf(p *party) (string, doubtful) {
	if refused, _ := readFlag(r.at(p.refusal)); refused {
		return cancelled, doubtful{}
	}
	text := cmp.Or(r.at(p.status), r.openStatus(p.status))
	if p.status.isWeakMark(text) {
		return "", unknownValue(supplierStatus, p.status.Title+": "+text, answerSkip)
	}
	if p.status == nil || p.status.kind != flags {
		return text, doubtful{}
	}
	yes, isFlag := readFlag(text)
	no := isFlag && !yes
	w := p.status.words
	switch {
	case w.has(cancelledWords, refusedWords) && yes, w.has(hiredWords) && no:
		return cancelled, doubtful{}
	case w.has(cancelledWords, refusedWords):
		return "", doubtful{}
	case text == "" || no: // she may only not have answered yet
		return "", unknownValue(supplierStatus, p.status.Title+": "+cmp.Or(text, "empty"), answerSkip)
	}
	return text, doubtful{}
}

// readAddresses reads a party's own columns for the email and the phone, and returns the remarks in them.
func (r *record) readAddresses(p *party, s *Supplier) (remarks []string) {
	if text := r.at(p.email); isPhone(text) && p.phone == nil {
		s.Phone = text
	} else if text != "" {
		parsed, err := address.ParseEmail(text)
		if e := parseEntry(text); err != nil && e.isSetOff(text) {
			parsed.Value = e.email
			parsed.Name = e.name
			err = nil
			s.Phone = cmp.Or(s.Phone, e.phone)
			remarks = e.remarks
		}
		r.forgive(func() { r.CheckAt(p.email.index, err) })
		s.Email = cmp.Or(parsed.Value, s.Email)
		s.Name = cmp.Or(s.Name, parsed.Name)
	}
	if text := r.at(p.phone); address.ResemblesPhone(text) && !isDateText(text) && strings.ContainsAny(text, "123456789") {
		s.Phone = text
	} else if text != "" {
		r.table.Doubt(r.Line, "%.40q is not a phone number, so it is left out", text)
	}
	return remarks
}

func (s *candidate) isHired() bool { return len(s.doubts) == 0 && !s.Cancelled }
