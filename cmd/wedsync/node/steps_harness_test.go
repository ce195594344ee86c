package node_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// storedState matches the subjects of the writes that requests make. It leaves out leases, deliveries and records.
var storedState = regexp.MustCompile(`^(\$KV\.(config|answers)\.|\$KV\.secrets\.integration\.|wed\.|wedix\.|ev\.|\$JS\.API\.STREAM\.MSG\.DELETE\.WED)`)

// failingSubject is where a fuse sends the writes that must fail.
const failingSubject = "test.failing"

// fuse lets a number of writes reach the log, and fails all later ones until it is reset.
type fuse struct {
	mu     sync.Mutex
	trial  int
	trials map[string]int // the trial that first wrote each wedding
	armed  bool
	left   int
	failed string // the subject of the first write that failed
}

func (f *fuse) route(subject string) string {
	if !storedState.MatchString(subject) {
		return subject
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.trials[subject] == 0 {
		f.trials[subject] = f.trial
	}
	earlierWedding := strings.HasPrefix(subject, "wed") && f.trials[subject] != f.trial // it is still noting its deliveries
	switch {
	case !f.armed, earlierWedding:
		return subject
	case f.left > 0:
		f.left--
		return subject
	case f.failed == "":
		f.failed = subject
	}
	return failingSubject
}

func (f *fuse) nextTrial() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.trial++
	return f.trial
}

// during allows do a number of writes. It returns the subject of the next one, or "" if they were enough.
func (f *fuse) during(writes int, do func()) string {
	f.mu.Lock()
	f.armed, f.left, f.failed = true, writes, ""
	f.mu.Unlock()
	do()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.armed = false
	return f.failed
}

// twoNodes is a cluster whose writes pass a fuse.
type twoNodes struct {
	nodes [2]*testnode.Node
	sims  *vendors.Set
	fuse  *fuse
}

func startTwoNodes(t *testing.T, change ...func(*node.Config)) *twoNodes {
	t.Helper()
	testkit.Integration(t)
	c, o := &twoNodes{fuse: &fuse{trials: map[string]int{}}}, &office{t: t}
	server := natstest.Serve(t)
	server.Stop()
	server.Options.MaxPayload = 4 << 20
	server.Start()
	_, err := server.Connect(t).Subscribe(failingSubject, func(m *nats.Msg) {
		_ = m.Respond([]byte(`{"error":{"code":400,"description":"cut by the test"}}`)) // some writes expect no response
	})
	o.must(err)
	relay := natstest.Between(t, server.Addr())
	relay.Reroute(c.fuse.route)
	key := event.SecretOf(cluster.GenerateKey().Reveal())
	var join []string
	for i, roles := range [][]string{{"worker", "edge"}, {"edge"}} {
		bind, err := nodeproc.FreeBind()
		o.must(err)
		join = append(join, bind)
		c.nodes[i] = testnode.Start(t, testnode.RealTime("a node does not settle while its writes or jobs fail"), func(cfg *node.Config) {
			cfg.Node.Name, cfg.Logger = fmt.Sprint("n", i), zerolog.Nop() // every cut is logged as an error
			cfg.Cluster = node.ClusterConfig{Bind: bind, Join: join[:1], Key: key, Roles: roles, ProbeInterval: 5 * time.Second}
			cfg.Log.URL, cfg.Log.Replicas, cfg.Log.Shards = relay.URL(), 1, 2
			cfg.API.Key, cfg.Portal.Accounts = event.SecretOf(agencyKey), []string{"email", "sms"}
			cfg.Owners.MaxIntegrations = 3
			for _, f := range change {
				f(cfg)
			}
		})
	}
	c.sims = c.nodes[0].StartVendors()
	o.Node, o.sims = c.nodes[0], c.sims
	for _, id := range []string{"email", "sms"} {
		o.account(id, id, "")
		e, _ := o.Registry.Lookup(id)
		in := e.Copy()
		in.Limits.PerSecond, in.Limits.Burst = 1000, 1000
		_, err := o.Registry.Put(t.Context(), in)
		o.must(err)
	}
	return c
}

// trial is one run of an operation. Its data has a number of its own, for which requests and states write "#".
type trial struct {
	*twoNodes
	t       *testing.T
	number  string
	browser *http.Client
	values  map[string]string // for the placeholders in requests
}

func (c *twoNodes) newTrial(t *testing.T, setup []string) *trial {
	t.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	r := &trial{twoNodes: c, t: t, number: fmt.Sprint(7_340_000 + c.fuse.nextTrial()), browser: &http.Client{Jar: jar}}
	r.values = map[string]string{
		"$contact": registry.ContactID(r.supplier()),
		"$day":     time.Now().AddDate(0, 0, 50).Format(time.DateOnly),
		"$key":     agencyKey,
	}
	for _, request := range setup {
		if request == stepDelivered {
			r.awaitIntroduction()
			continue
		}
		status, response := r.send(0, request)
		if status >= http.StatusMultipleChoices {
			t.Fatalf("%s: %d %s", request, status, response)
		}
		r.learn(request, response)
	}
	return r
}

// stepDelivered is a step of a setup that waits until the wedding w# has reached someone.
const stepDelivered = "delivered"

func (r *trial) awaitIntroduction() {
	testkit.Eventually(r.t, "the introduction", func() (error, bool) {
		w, err := r.nodes[0].System.Weddings().Get(r.t.Context(), "w"+r.number)
		return err, err == nil && slices.ContainsFunc(w.Recipients, func(to *tracking.Recipient) bool { return len(to.Delivered) > 0 })
	})
}

func (r *trial) supplier() map[string]string { return map[string]string{"supplierId": "s" + r.number} }

// learn notes the values that a user would take from a response or a mail.
func (r *trial) learn(request, response string) {
	var made struct{ ID, URL, Key string }
	_ = json.Unmarshal([]byte(response), &made) // a page has none
	switch strings.Fields(request)[1] {
	case "/api/people":
		r.values["$person"] = made.ID
	case "/api/keys":
		r.values["$bound"] = made.Key
	case "/api/portal-links":
		r.values["$link"] = made.URL[strings.LastIndexAny(made.URL, "#=")+1:]
	case "/portal/notify":
		r.values["$code"] = regexp.MustCompile(`Code: (\d{6})`).FindStringSubmatch(strings.Join(r.mails(r.number), ""))[1]
	}
	if c := r.nodes[0].System.Contacts().Of(contacts.Editor{}, r.supplier()); len(c.Addresses) > 0 {
		r.values["$address"], r.values["$revision"] = c.Addresses[0].Integration, fmt.Sprint(c.Revision)
	}
}

// send sends "METHOD PATH BODY" to a node. Headers may follow, each after " | ". A body is JSON, a form, or the CSV file of an import.
func (r *trial) send(to int, request string) (status int, response string) {
	request = strings.ReplaceAll(request, "#", r.number)
	for name, value := range r.values {
		request = strings.ReplaceAll(request, name, value)
	}
	parts := strings.Split(request, " | ")
	method, rest, _ := strings.Cut(parts[0], " ")
	path, body, _ := strings.Cut(rest, " ")
	if path == "/api/imports" {
		body = fmt.Sprintf(`{"timeZone":"UTC","file":%q}`, base64.StdEncoding.EncodeToString([]byte(body)))
	}
	req, err := http.NewRequestWithContext(r.t.Context(), method, r.nodes[to].URL()+path, strings.NewReader(body))
	if err != nil {
		return http.StatusBadGateway, err.Error()
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if strings.HasPrefix(path, "/api/") {
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Authorization", "Bearer "+agencyKey)
	}
	for _, header := range parts[1:] {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}
	res, err := r.browser.Do(req)
	if err != nil {
		return http.StatusBadGateway, err.Error()
	}
	defer res.Body.Close()
	data, _ := io.ReadAll(res.Body) // the status decides
	return res.StatusCode, string(data)
}

// state describes all of the trial's data, in sorted parts.
func (r *trial) state() string {
	all := slices.Concat(r.contacts(), r.routes(), r.weddings(), r.listed("people"), r.listed("agencies"))
	all = slices.DeleteFunc(all, func(part string) bool { return !strings.Contains(part, r.number) })
	if len(r.nodes[0].Registry.Contacts.Pending()) > 0 {
		all = append(all, "a contact is pending")
	}
	slices.Sort(all)
	return strings.ReplaceAll(strings.Join(all, "; "), r.number, "#")
}

func (r *trial) contacts() (all []string) {
	for _, c := range r.nodes[0].System.Contacts().List(contacts.Editor{}, contacts.Query{Text: r.number}) {
		words := []string{"contact", c.Name}
		for _, a := range c.Addresses {
			words = append(words, a.Address, a.Unreachable)
		}
		all = append(all, phrase(words...))
	}
	return all
}

// routes describes each mapping by its target's address. It includes mappings without a target, and the reverse.
func (r *trial) routes() (all []string) {
	addresses := map[string]string{}
	for _, in := range r.nodes[0].Registry.Integrations() {
		var settings struct{ To string }
		_ = json.Unmarshal(in.Settings, &settings) // the registry has checked them
		addresses[in.ID] = settings.To
	}
	unmapped := maps.Clone(addresses)
	for _, m := range r.nodes[0].Registry.Mappings() {
		to, exists := addresses[m.Targets[0].Integration]
		if !exists {
			to = "without a target from " + m.Pattern
		}
		words := append([]string{"route", to}, m.Types...)
		if strings.HasPrefix(m.Pattern, "supplier:archive:") {
			words = append(words, "from the archive")
		}
		all = append(all, phrase(words...))
		delete(unmapped, m.Targets[0].Integration)
	}
	for _, to := range unmapped {
		all = append(all, "unmapped "+to)
	}
	return all
}

func (r *trial) weddings() (all []string) {
	weddings := r.nodes[0].System.Weddings()
	for _, id := range []string{"w" + r.number, "d" + r.number} {
		stored, err := r.nodes[0].Journal.Weddings().Get(r.t.Context(), id)
		w, _ := weddings.Get(r.t.Context(), id)
		listed, _ := weddings.Find(r.t.Context(), wedding.Query{Match: func(e *wedding.Entry) bool { return e.ID == id }})
		if exists := w != nil && w.ID == id; exists != (len(listed) == 1) {
			all = append(all, "the list is wrong about "+id)
		}
		switch {
		case err != nil:
		case w == nil, w.Merging, w.ID != id && strings.Contains(string(stored.Data), "participants"):
			all = append(all, "half of "+id)
		case w.ID == id:
			all = append(all, phrase("wedding", id, w.View(nil).Place, w.View(nil).Status))
			all = append(all, r.team(w)...)
		}
	}
	return all
}

func (r *trial) team(w *wedding.Wedding) (all []string) {
	for _, p := range w.Participants.Active() {
		words := []string{w.ID, "has", p.Name}
		for _, m := range r.nodes[0].System.Weddings().Directory().Methods(w, p) {
			words = append(words, m.Contact)
		}
		if person := w.People[p.PersonKey()]; person != nil && len(person.Revoked) > 0 {
			words = append(words, "with revoked links")
		}
		all = append(all, phrase(words...))
	}
	return all
}

func (r *trial) listed(what string) (all []string) {
	var list struct{ Items []struct{ Name string } }
	_, response := r.send(0, "GET /api/"+what+"?limit=1000")
	if err := json.Unmarshal([]byte(response), &list); err != nil {
		r.t.Fatal(response)
	}
	for _, item := range list.Items {
		all = append(all, what+" "+item.Name)
	}
	return all
}

func phrase(words ...string) string {
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

// mails returns the mails that contain a text.
func (r *trial) mails(text string) (all []string) {
	for _, m := range r.sims.Email.Received() {
		if source := strings.ReplaceAll(string(m.Body), "=\r\n", ""); strings.Contains(source, text) {
			all = append(all, source)
		}
	}
	return all
}

// await waits for one of some states, and returns it.
func (r *trial) await(when string, states ...string) string {
	r.t.Helper()
	return testkit.Eventually(r.t, fmt.Sprintf("one of %q %s", states, when), func() (string, bool) {
		state := r.state()
		return state, slices.Contains(states, state)
	})
}

// checkMail publishes a cancellation for the supplier s#, and checks that it reaches exactly the mailboxes in a state.
func (r *trial) checkMail(state string) {
	r.t.Helper()
	status, response := r.send(1, `POST /api/channels/supplier:dashboard:s#/publish?wait=30s {"type":"wedding.cancelled","payload":{"coupleId":"p#","coupleName":"Probe#"}}`)
	mails := strings.ReplaceAll(strings.Join(r.mails("Probe"+r.number), ""), r.number, "#")
	mailboxes := func(text string) []string {
		return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`\w+#@harp\.test`).FindAllString(text, -1))))
	}
	if got, want := mailboxes(mails), mailboxes(state); !slices.Equal(got, want) {
		r.t.Errorf("a cancellation reached %v, want %v: %d %s", got, want, status, response)
	}
}
