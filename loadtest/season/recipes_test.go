package season_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// A recipeSystem is one supplier's Telegram chat or Airtable base, connected by its file in docs/recipes.
type recipeSystem struct {
	name string
	now  func() time.Time

	mu       sync.Mutex
	down     bool
	losing   int // the number of responses that it will lose
	writes   arrivals
	messages []message
	rows     map[string]object // by the field ID
}

// connectRecipe starts a system, and applies its recipe with only the host, the owner and the secret replaced.
func (w *world) connectRecipe(s *supplier, name string, target object) *recipeSystem {
	system := &recipeSystem{name: name, now: w.now, rows: map[string]object{}}
	server := httptest.NewServer(system)
	w.onClose(func() error {
		server.Close()
		return nil
	})
	w.recipeSystems = append(w.recipeSystems, system)

	text := string(must.Get(os.ReadFile("../../docs/recipes/" + name + ".yaml")))
	var manifest struct{ Integrations []map[string]any }
	must.Do(yaml.Unmarshal([]byte(strings.ReplaceAll(text, "url: https://", "url: "+server.URL+"/")), &manifest))
	in, id := manifest.Integrations[0], name+"-"+s.id
	secrets, _ := in["secrets"].(map[string]any)
	for secret := range secrets {
		secrets[secret] = "season-secret"
	}
	delete(in, "secrets")
	in["id"], in["owner"], target["integration"] = id, s.owner(), id
	w.call("PUT /api/integrations/"+id, in).ok()
	w.call("PUT /api/integrations/"+id+"/secrets", secrets).ok()
	w.route(s, target)
	return system
}

func (w *world) connectChat(s *supplier) {
	target := object{}
	if s.quiet {
		target["quietHours"] = object{"from": "21:00", "to": "07:00", "timeZone": berlin.String()}
	}
	s.chat = w.connectRecipe(s, "telegram", target)
}

// chatAddress stands for the address of a message in a chat.
const chatAddress = "chat"

func (r *recipeSystem) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var body struct {
		Text    string
		Records []struct{ Fields object }
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := json.NewDecoder(req.Body).Decode(&body); err != nil || r.down {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	r.writes = append(r.writes, arrival{at: r.now(), vendor: r.name, text: fmt.Sprint(body)})
	if body.Text != "" {
		whole := message{at: r.now(), to: chatAddress, text: body.Text, unanswered: r.losing > 0}
		r.messages = append(r.messages, whole.split("\n\n----\n\n")...)
	}
	for _, record := range body.Records {
		id := fmt.Sprint(record.Fields["ID"])
		if r.rows[id] == nil {
			r.rows[id] = object{}
		}
		maps.Copy(r.rows[id], record.Fields)
	}
	if r.losing > 0 {
		r.losing--
		panic(http.ErrAbortHandler)
	}
	_, _ = w.Write([]byte(`{"ok":true}`))
}

// setFault makes the system refuse all requests, or lose some responses. It reports whether the system had a fault.
func (r *recipeSystem) setFault(down bool, losing int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	had := r.down || r.losing > 0
	r.down, r.losing = down, losing
	return had
}

// shown returns the messages in a chat. r may be nil.
func (r *recipeSystem) shown() []message {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.messages)
}

func (r *recipeSystem) received() arrivals {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.writes)
}

// record reads the wedding's row. The rows of its duplicates must be closed.
func (r *recipeSystem) record(wed *wedding) facts {
	r.mu.Lock()
	defer r.mu.Unlock()
	held := facts{}
	for id, row := range r.rows {
		text := func(field string) string {
			value, _ := row[field].(string)
			return value
		}
		status, open := map[string]string{"planned": statusOn, "postponed": statusPostponed}[text("Status")]
		switch {
		case surnameIn(id) != wed.surname, !open:
		case len(held) > 0 || !strings.Contains(id, wed.id):
			return facts{factStatus: "open for the duplicate " + id}
		default:
			start, _ := time.Parse(time.RFC3339, text("Start"))
			held = facts{factStatus: status, factCouple: text("Couple"), factStart: instant(start), factPlace: text("Place")}
		}
	}
	if len(held) == 0 {
		return facts{factStatus: statusOff}
	}
	return held
}

// breakRecipeSystem makes a chat or a base fail, before or after it has taken a request.
func (t *turn) breakRecipeSystem() {
	system := pick(t.dice, t.recipeSystems...)
	if t.oneIn(2) {
		t.world.tell("A %s system is down", system.name)
		system.setFault(true, 0)
		return
	}
	t.world.tell("A %s system will lose three responses", system.name)
	system.setFault(false, 3)
}

// undoUnanswered takes a cancellation back after a chat has shown it, but before wedsync knows that.
func (t *turn) undoUnanswered() {
	t.world.tell("%s's chat will lose a response", t.her.name)
	t.her.chat.setFault(false, 1)
	t.cancel()
	t.observe()
	t.undo()
}
