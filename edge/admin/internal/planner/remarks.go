package planner

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// readRemarks marks a person's remarks as read, up to the last one that the page showed.
func (h *Handler) readRemarks(v *site.Visit) (templ.Component, error) {
	upTo, err := strconv.ParseUint(v.PostFormValue("upTo"), 10, 64)
	if err != nil {
		return nil, site.FormProblem(err)
	}
	_, err = v.Participants.ReadRemarks(v.Context(), op.ForWedding(v.PathValue("id"), &participants.RemarksRead{UpTo: upTo, Row: v.PathValue("row")}))
	return site.Done("Marked as read."), plainProblem(err)
}

func (h *Handler) withdrawDecline(v *site.Visit) (templ.Component, error) {
	row, err := v.Participants.WithdrawDecline(v.Context(), participants.RowRef{ID: v.PathValue("id"), Row: v.PathValue("row")})
	return site.Done("Noted: " + site.PersonName(row.Name, row.ID, row.Kind) + " can make it after all, and has yet to confirm the details."), plainProblem(err)
}

// splitRemarks separates the unread remarks from the others. Both keep their order.
func splitRemarks(all []answers.Remark) (unread, read []answers.Remark) {
	for _, r := range all {
		if r.Read.IsZero() {
			unread = append(unread, r)
		} else {
			read = append(read, r)
		}
	}
	return unread, read
}

func lastNumber(all []answers.Remark) string {
	var last uint64
	for i := range all {
		last = max(last, all[i].Number)
	}
	return strconv.FormatUint(last, 10)
}

// inRemarks reports whether an answer's comment is shown among the row's unread remarks.
func inRemarks(r *messaging.Row, a *answers.Answer) bool {
	return slices.ContainsFunc(r.Remarks, func(m answers.Remark) bool { return m.Read.IsZero() && m.Text == a.Comment })
}

// onlyComments reports whether a row's only unread remark is the comment of its answer, next to which it is shown.
func onlyComments(r *messaging.Row) bool {
	a := cmp.Or(r.Decline, r.Answer)
	commented := a != nil && a.Comment != ""
	return commented && r.Unread == 1 && inRemarks(r, a)
}

// listedRemarks returns a row's remarks without a read comment that is shown with the row's answer.
func listedRemarks(r *messaging.Row) []answers.Remark {
	a := cmp.Or(r.Decline, r.Answer)
	return slices.DeleteFunc(slices.Clone(r.Remarks), func(m answers.Remark) bool {
		readComment := !m.Read.IsZero() && m.Kind == answers.RemarkComment
		return a != nil && readComment && m.Text == a.Comment
	})
}

// remarkWords says what a remark is and how it arrived.
func remarkWords(r *answers.Remark) string {
	if r.SubjectOnly {
		return "Separate email"
	}
	what := cmp.Or(map[string]string{
		answers.RemarkComment: "Comment", answers.RemarkQuestion: "Question", answers.RemarkMaybe: "Answered “maybe”",
		answers.RemarkNoted:      "Has seen the change, but has not withdrawn the decline",
		answers.RemarkIncomplete: "Said yes without seeing all the details",
	}[r.Kind], "Reply")
	if reach := contract.ReachByKind(r.Via); reach.Personal() {
		return what + " · " + reach.Name
	}
	return site.JoinWords(" · ", what, map[string]string{"calendar": "Calendar", "phone": "Phone"}[r.Via])
}

// remarkDoubts returns the reasons not to take a remark at face value.
func remarkDoubts(r *answers.Remark) (all []string) {
	if r.Kind == answers.RemarkAutomatic {
		all = append(all, "Automatic reply")
	}
	if r.Unverified {
		all = append(all, "Sender not verified")
	}
	if r.Withheld {
		all = append(all, "Text not shown", "May be meant for another planner")
	} else if r.Unclear {
		all = append(all, "May be about another wedding")
	}
	return all
}

// formerRows returns a row for each person who has left the wedding and whose remarks are unread.
func formerRows(v *site.Visit, id string, current []messaging.Row) (all []messaging.Row, err error) {
	remarks, err := op.Items(v.Participants.Remarks(v.Context(), op.Wedding{ID: id}))
	for _, r := range slices.Backward(remarks) {
		theirs := func(row messaging.Row) bool { return row.ID == r.Row }
		if !r.Read.IsZero() || slices.ContainsFunc(current, theirs) {
			continue
		}
		if !slices.ContainsFunc(all, theirs) {
			all = append(all, messaging.Row{ID: r.Row, Kind: tracking.KindPerson, Name: r.Name})
		}
		row := &all[slices.IndexFunc(all, theirs)]
		row.Remarks = append(row.Remarks, r.Remark)
	}
	return all, err
}

// replyLink returns the link that answers a remark in the planner's own app, in the way that it has come if possible. The URL is empty
// if the person has no address.
func (p *person) replyLink(r *answers.Remark) (label string, to templ.SafeURL) {
	escape := func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
	number := strings.TrimPrefix(telURL(p.phone), "tel:")
	switch {
	case r.Via == "whatsapp" && strings.HasPrefix(number, "+"):
		return "Reply on WhatsApp", templ.SafeURL("https://wa.me/" + number[1:])
	case number != "" && (r.Via == "sms" || p.email == ""):
		return "Reply by text", templ.SafeURL("sms:" + number)
	case p.email == "":
		return "", ""
	}
	mailbox := strings.Replace(escape(p.email), "%40", "@", 1)
	if r.SubjectOnly && r.Text != "" {
		return "Reply by email", templ.SafeURL("mailto:" + mailbox + "?subject=" + escape(fmt.Sprintf("Re: %.200s", r.Text)))
	}
	quoted := "\r\n\r\n> " + strings.ReplaceAll(fmt.Sprintf("%.500s", r.Text), "\n", "\r\n> ")
	return "Reply by email", templ.SafeURL("mailto:" + mailbox + "?subject=" + escape("Re: "+cmp.Or(p.couple, "The wedding")) + "&body=" + escape(quoted))
}
