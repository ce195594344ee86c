package client

import (
	"context"
	"crypto/rand"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// Contact is a person or a business, with the addresses at which they are reached.
type Contact struct {
	ID         string            `json:"id,omitempty"`    // set by the node
	Owner      map[string]string `json:"owner,omitempty"` // such as supplierId=42; default: the API key's owner, or else a new supplierId
	Name       string            `json:"name,omitempty"`
	Role       string            `json:"role,omitempty"`
	Language   string            `json:"language,omitempty"` // a tag such as "de"
	TimeZone   string            `json:"timeZone,omitempty"` // an IANA name; required with QuietHours
	QuietHours QuietHours        `json:"quietHours,omitzero"`
	Prefers    string            `json:"prefers,omitempty"`   // a kind of address; the others are for fallback and urgent changes
	Addresses  []ContactAddress  `json:"addresses,omitempty"` // in the order in which reminders try them
	Revision   uint64            `json:"revision,omitempty"`  // set by the node
}

// QuietHours is a daily period in which a contact gets only cancellations and date changes. The zero value is no period.
type QuietHours struct {
	From string `json:"from,omitempty"` // such as "22:00"
	To   string `json:"to,omitempty"`
}

// ContactAddress is one of a contact's addresses.
type ContactAddress struct {
	Address string `json:"address"`           // an email address or a phone number
	Kind    string `json:"kind,omitempty"`    // such as "email", "whatsapp" or "sms"; default: that of the account
	Account string `json:"account,omitempty"` // default: the first in portal.accounts that can send to the address

	// The node sets these.
	Integration string `json:"integration,omitempty"` // the one that deliveries to this address name
	Managed     bool   `json:"managed,omitempty"`     // false if an admin has created the integration
	Verified    bool   `json:"verified,omitempty"`    // the contact has entered a code that was sent there
	Unreachable string `json:"unreachable,omitempty"` // why messages do not arrive, such as "bounced"
}

// ContactChange lists the fields of a contact to change. A nil field keeps its value, and an empty value clears it.
type ContactChange struct {
	Name       *string          `json:"name,omitempty"`
	Role       *string          `json:"role,omitempty"`
	Language   *string          `json:"language,omitempty"`
	TimeZone   *string          `json:"timeZone,omitempty"`
	QuietHours *QuietHours      `json:"quietHours,omitempty"`
	Prefers    *string          `json:"prefers,omitempty"`
	Addresses  []ContactAddress `json:"addresses,omitzero"` // replaces the list
	// Revision, if not 0, must be the contact's. Otherwise the error is a *Problem with status 412.
	Revision uint64 `json:"-"`
}

// ContactQuery selects contacts. All fields are optional.
type ContactQuery struct {
	Search string            // words from the name, role, owner or addresses, or one address in any spelling
	Owner  map[string]string // variables that the owner must have
	Limit  int               // the size of a page; default 100
	After  string            // the Next of the previous page
}

// ContactPage is one page of a list of contacts.
type ContactPage struct {
	Items []Contact `json:"items"`
	Next  string    `json:"next,omitempty"` // empty on the last page
}

const contactsPath = "/api/contacts"

func contactPath(id string) string { return contactsPath + "/" + url.PathEscape(id) }

// Contacts returns one page of contacts, ordered by ID.
func (c *Client) Contacts(ctx context.Context, q ContactQuery) (page ContactPage, err error) {
	var owner []string
	for name, value := range q.Owner {
		owner = append(owner, name+"="+value)
	}
	query := url.Values{"q": {q.Search}, "owner": {strings.Join(owner, ",")}, "after": {q.After}}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	return get[ContactPage](ctx, c, contactsPath, query)
}

// AllContacts iterates over the contacts on all pages. It stops after an error.
func (c *Client) AllContacts(ctx context.Context, q ContactQuery) iter.Seq2[Contact, error] {
	return allPages(q.After, func(after string) ([]Contact, string, error) {
		q := q // the iterator may be used concurrently
		q.After = after
		page, err := c.Contacts(ctx, q)
		return page.Items, page.Next, err
	})
}

// Contact returns the contact with the given ID. If there is none, the error is a *Problem with status 404.
func (c *Client) Contact(ctx context.Context, id string) (contact Contact, err error) {
	return get[Contact](ctx, c, contactPath(id), nil)
}

// CreateContact creates a contact. If its owner has one, the error is a *Problem with the code contact_exists.
func (c *Client) CreateContact(ctx context.Context, contact Contact) (stored Contact, err error) {
	return call[Contact](ctx, c, http.MethodPost, contactsPath, nil, contact, "Idempotency-Key", rand.Text())
}

// ChangeContact changes a contact, and returns the result.
func (c *Client) ChangeContact(ctx context.Context, id string, change ContactChange) (stored Contact, err error) {
	header := []string{"Idempotency-Key", rand.Text()}
	if change.Revision != 0 {
		header = append(header, "If-Match", `"`+strconv.FormatUint(change.Revision, 10)+`"`)
	}
	return call[Contact](ctx, c, http.MethodPatch, contactPath(id), nil, change, header...)
}

// RemoveContact removes a contact and its addresses. It is not retried.
func (c *Client) RemoveContact(ctx context.Context, id string) error {
	return c.doJSON(ctx, http.MethodDelete, contactPath(id), nil, nil, nil)
}
