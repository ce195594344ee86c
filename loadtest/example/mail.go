package main

import (
	"mime"
	"regexp"
	"strings"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// plannerAddress is notified when a supplier declines or replies.
const plannerAddress = "planner@agency.example"

// A mail is a message that the mail server has accepted.
type mail struct {
	to, subject string
	link        string // the page on which the supplier answers, if any
}

var answerLink = regexp.MustCompile(`http://[\d.:]+/c/[\w.-]*\w`)

func mailOf(r vendors.Receipt) mail {
	subject, err := new(mime.WordDecoder).DecodeHeader(r.Header.Get("Subject"))
	if err != nil {
		subject = r.Header.Get("Subject")
	}
	unwrapped := strings.NewReplacer("=\r\n", "", "=\n", "").Replace(string(r.Body))
	_, body, _ := strings.Cut(strings.ReplaceAll(unwrapped, "\r", ""), "\n\n")
	return mail{to: r.Header.Get("Delivered-To"), subject: subject, link: answerLink.FindString(body)}
}
