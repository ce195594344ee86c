package vendors

import (
	"cmp"
	"context"
	"crypto/hmac"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/mail"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// VSCO simulates the calendar and the address book of VSCO Workspace (API v2). The API has no idempotency key,
// so posting twice creates two records.
type VSCO struct {
	*web
	key    string
	limits *rateLimit // nil without Config.RateLimits

	mu       sync.Mutex
	entries  vscoCollection
	contacts vscoCollection
	replace  bool // an update clears the fields that it omits
}

// vscoCollection is one collection of the API: calendar entries or contacts.
type vscoCollection struct {
	kind    string
	check   func(name string, value any) error // validates a field other than externalMappings
	needs   []string                           // the required fields
	selects func(item map[string]any, query url.Values) bool
	items   []map[string]any // in order of creation
}

var _ Keeper = (*VSCO)(nil)

// vscoPerSecond is an assumed quota. Workspace documents that it has one, but not its size.
const vscoPerSecond = 10

// StartVSCO starts the simulator. ctx applies only to startup.
func StartVSCO(ctx context.Context, cfg Config) (*VSCO, error) {
	v := &VSCO{
		web: newWeb("vsco", cfg), key: secret("vsco", "api_key"), limits: newRateLimit(cfg, vscoPerSecond, vscoPerSecond, 0, 0),
		entries: vscoCollection{kind: "event-collection", check: checkVSCOEntry, needs: []string{"startDate", "startTime", "descriptionHtml"}, selects: func(e map[string]any, q url.Values) bool {
			return !q.Has("externalMappingId") || vscoMapped(e, q.Get("externalMappingId"))
		}},
		contacts: vscoCollection{kind: "addressbook-collection", check: checkVSCOPerson, needs: []string{"kind"}, selects: func(e map[string]any, q url.Values) bool {
			return !q.Has("email") || e["email"] == q.Get("email")
		}},
	}
	for path, collection := range map[string]*vscoCollection{"/event": &v.entries, "/address-book": &v.contacts} {
		list := endpoint{take: v.guarded(collection, v.list), fail: vscoFailure, probe: true}
		v.mux.HandleFunc("GET "+path, func(w http.ResponseWriter, req *http.Request) {
			if q := req.URL.Query(); q.Has("externalMappingId") || q.Has("email") { // a lookup before a write; faults apply to the write
				write(w, list.take(req, nil))
				return
			}
			v.handle(list)(w, req)
		})
		v.route("POST "+path, endpoint{read: readWedsync, take: v.guarded(collection, v.post), fail: vscoFailure})
		v.route("PUT "+path+"/{id}", endpoint{read: readWedsync, take: v.guarded(collection, v.put), fail: vscoFailure})
	}
	return listen(ctx, v.web, v)
}

// Integration returns an integration for this simulator, and its API key.
func (v *VSCO) Integration(id string) (event.Integration, event.Secrets) {
	in := v.integrationOf(id, "VSCO Workspace", event.PhotographyCRM, map[string]any{
		"base_url": v.url, "link": "https://weddings.example.com/couples",
	})
	return in, event.Secrets{"api_key": {event.SecretOf(v.key)}}
}

// ReplaceEntries makes later updates clear the fields that they omit, except for read-only fields. By default,
// updates preserve omitted fields. Workspace does not document which of the two it does.
func (v *VSCO) ReplaceEntries() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.replace = true
}

// Entries returns the studio's calendar entries, oldest first.
func (v *VSCO) Entries() []map[string]any { return v.snapshot(&v.entries) }

func (v *VSCO) snapshot(collection *vscoCollection) []map[string]any {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(collection.items)
}

// Clients returns the contacts that are mapped to a wedsync client, by client ID. If two contacts are mapped to
// one client, it returns the newer one.
func (v *VSCO) Clients() map[string]map[string]any {
	all := map[string]map[string]any{}
	for _, contact := range v.snapshot(&v.contacts) {
		mappings, _ := contact["externalMappings"].([]any)
		for _, m := range mappings {
			if mapping, ok := m.(map[string]any); ok {
				all[fmt.Sprint(mapping["id"])] = contact
			}
		}
	}
	return all
}

// Contacts returns the address book, oldest contact first.
func (v *VSCO) Contacts() []map[string]any { return v.snapshot(&v.contacts) }

// guarded calls take for a collection, unless the request has the wrong key or exceeds the rate limit.
func (v *VSCO) guarded(collection *vscoCollection, take func(*vscoCollection, *http.Request, []byte) reply) func(*http.Request, []byte) reply {
	return func(req *http.Request, body []byte) reply {
		switch {
		case !hmac.Equal([]byte(req.Header.Get("X-Api-Key")), []byte(v.key)):
			return vscoFailure(http.StatusUnauthorized, "")
		case v.limits.allow(v.cfg.Now, "") != allowed:
			return vscoFailure(http.StatusTooManyRequests, "")
		}
		return take(collection, req, body)
	}
}

func (v *VSCO) list(collection *vscoCollection, req *http.Request, _ []byte) reply {
	query := req.URL.Query()
	if n, err := strconv.Atoi(query.Get("pageSize")); err != nil || n < 10 || n > 100 {
		return vscoInvalid(map[string]string{"pageSize": "must be from 10 to 100"})
	}
	found := []map[string]any{}
	for _, e := range v.snapshot(collection) {
		if collection.selects(e, query) {
			found = append(found, e)
		}
	}
	return jsonReply(http.StatusOK, map[string]any{"type": collection.kind, "items": found})
}

func vscoMapped(entry map[string]any, id string) bool {
	mappings, _ := entry["externalMappings"].([]any)
	return slices.ContainsFunc(mappings, func(m any) bool { f, _ := m.(map[string]any); return f["id"] == id })
}

func (v *VSCO) post(collection *vscoCollection, _ *http.Request, body []byte) reply {
	e, err := collection.read(body, true)
	if err != nil {
		return vscoInvalid(err.Error())
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	e["id"] = fmt.Sprintf("01h35ccwymj5ctckp8%08d", len(collection.items))
	collection.items = append(collection.items, e)
	return takenReply(http.StatusCreated, e)
}

func (v *VSCO) put(collection *vscoCollection, req *http.Request, body []byte) reply {
	changes, err := collection.read(body, false)
	if err != nil {
		return vscoInvalid(err.Error())
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	i := slices.IndexFunc(collection.items, func(e map[string]any) bool { return e["id"] == req.PathValue("id") })
	if i < 0 {
		return vscoFailure(http.StatusNotFound, "")
	}
	changed := maps.Clone(collection.items[i])
	if v.replace {
		changed = map[string]any{"id": changed["id"], "externalMappings": changed["externalMappings"]}
	}
	maps.Copy(changed, changes)
	collection.items[i] = changed
	return takenReply(http.StatusOK, changed)
}

// read decodes and validates the body of a write.
func (c *vscoCollection) read(body []byte, isNew bool) (map[string]any, error) {
	var item map[string]any
	if err := json.Unmarshal(body, &item); err != nil {
		return nil, err
	}
	for name, value := range item {
		var err error
		if name != "externalMappings" {
			err = c.check(name, value)
		} else if !isNew {
			err = errors.New("can not be updated currently")
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return item, missing(item, c.needs...)
}

// checkVSCOEntry validates a field against the writable fields of the Event schema.
func checkVSCOEntry(name string, value any) (err error) {
	if value == nil && (name == "endDate" || name == "endTime") {
		return nil // NullableDate, NullableTime
	}
	switch text, _ := value.(string); name {
	case "startDate", "endDate":
		_, err = time.Parse(time.DateOnly, text)
	case "startTime", "endTime":
		_, err = time.Parse(time.TimeOnly, text)
	case "name":
		if len([]rune(text)) > 255 {
			err = errors.New("is longer than 255 characters")
		}
	case "descriptionHtml", "confirmed", "jobId", "location":
	default:
		err = errors.New("is not known")
	}
	return err
}

// checkVSCOPerson validates a field against the fields of the Contact and Person schemas that wedsync writes.
func checkVSCOPerson(name string, value any) (err error) {
	switch text, isText := value.(string); name {
	case "kind":
		if text != "person" {
			err = errors.New("must be person")
		}
	case "firstName", "lastName":
		if !isText || len([]rune(text)) > 48 {
			err = errors.New("must be a string of at most 48 characters")
		}
	case "email":
		_, err = mail.ParseAddress(text)
	case "anniversary":
		_, err = time.Parse(time.DateOnly, text)
	case "cellPhone":
		err = checkVSCOPhone(value)
	default:
		err = errors.New("is not known")
	}
	return err
}

func checkVSCOPhone(value any) error {
	phone, _ := value.(map[string]any)
	e164, _ := phone["e164"].(string)
	formatted, _ := phone["formatted"].(string)
	badLength := e164+formatted == "" || len(e164+formatted) > 24
	lacksPlus := e164 != "" && !strings.HasPrefix(e164, "+")
	if len(phone) != 1 || badLength || lacksPlus {
		return errors.New("must have e164, or formatted, of at most 24 characters")
	}
	return nil
}

// vscoFailure returns a response in the Error schema. A fault's code becomes the error's type.
func vscoFailure(status int, kind string) reply {
	status = cmp.Or(status, http.StatusInternalServerError)
	body := map[string]any{"type": cmp.Or(kind, "unknown"), "title": http.StatusText(status), "detail": "See info.", "status": status}
	if status == http.StatusTooManyRequests {
		body["type"] = "quota-limit"
		return jsonReply(status, body).retryAfter(time.Second)
	}
	return jsonReply(status, body)
}

func vscoInvalid(detail any) reply {
	return jsonReply(http.StatusBadRequest, map[string]any{
		"type": "validation-error", "title": "Validation Error", "detail": detail, "status": http.StatusBadRequest,
	})
}
