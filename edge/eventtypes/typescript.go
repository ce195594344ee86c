package eventtypes

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// participantChanged is the exact type of [event.ParticipantChanged]. It has its own name, because narrowing the entry in Events
// would break programs that build a partial payload or compare the state with another string.
const participantChanged = `
export type ParticipantState = "unconfirmed" | "confirmed" | "declined" | "unreachable" | "failed" | "removed"

/** The payload of wedding.participant_changed, with its states and the fields that every such event has. */
export type ParticipantChanged = Events["wedding.participant_changed"] & {
  weddingId: string
  coupleId: string
  participant: string
  owner: Record<string, string>
  name: string
  state: ParticipantState
  previous?: ParticipantState
  need: "needed" | "postponed" | "cancelled" | "withdrawn" | "removed"
  unread: number
  sequence: number
  version: number
}
`

// TypeScript returns a TypeScript module with an Events interface that has the payload type of each event type.
func TypeScript(types []Type) string {
	var b strings.Builder
	b.WriteString("// Made by \"wedsync event-types typescript\".\n\n/** The payload of each event type. */\nexport interface Events {\n")
	for _, t := range types {
		if about := strings.TrimSpace(t.Title + "\n" + t.Description); about != "" {
			b.WriteString(comment(about, "  "))
		}
		fmt.Fprintf(&b, "  %s: %s\n", literal(t.Name), typeOf(t.Schema))
	}
	b.WriteString("}\n\nexport type EventType = keyof Events\n")
	if slices.ContainsFunc(types, func(t Type) bool { return t.Name == event.ParticipantChanged }) {
		b.WriteString(participantChanged)
	}
	return b.String()
}

func comment(text, indent string) string {
	lines := strings.Split(strings.ReplaceAll(text, "*/", "* /"), "\n")
	if len(lines) == 1 {
		return indent + "/** " + lines[0] + " */\n"
	}
	return indent + "/**\n" + indent + " * " + strings.Join(lines, "\n"+indent+" * ") + "\n" + indent + " */\n"
}

// typeOf returns a payload's TypeScript type. Without a schema, the type accepts any object.
func typeOf(raw json.RawMessage) string {
	var schema any
	if len(raw) == 0 || json.Unmarshal(raw, &schema) != nil {
		return "Record<string, unknown>"
	}
	return (&typeScript{root: schema}).of(schema, "  ")
}

// typeScript converts a JSON schema to TypeScript types.
type typeScript struct {
	root  any
	depth int // current nesting of references
}

// maxReferences limits how deeply references are followed, because a schema may be recursive.
const maxReferences = 8

func (ts *typeScript) of(schema any, indent string) string {
	s, ok := schema.(map[string]any)
	if !ok { // a boolean schema
		return "unknown"
	}
	if ref, ok := s["$ref"].(string); ok {
		return ts.referred(ref, indent)
	}
	if v, ok := s["const"]; ok {
		return literal(v)
	}
	if values, ok := s["enum"].([]any); ok {
		return ts.join(values, " | ", literal)
	}
	for _, c := range [][2]string{{"oneOf", " | "}, {"anyOf", " | "}, {"allOf", " & "}} {
		if parts, ok := s[c[0]].([]any); ok {
			return ts.join(parts, c[1], func(part any) string { return ts.of(part, indent) })
		}
	}
	if names, ok := s["type"].([]any); ok {
		return ts.join(names, " | ", func(name any) string { return ts.named(name, s, indent) })
	}
	return ts.named(s["type"], s, indent)
}

func (ts *typeScript) join(parts []any, with string, of func(any) string) string {
	return "(" + strings.Join(lists.Map(parts, of), with) + ")"
}

func literal(v any) string {
	b, _ := json.Marshal(v) // cannot fail: it is a string, or was decoded from JSON
	return string(b)
}

// referred follows a reference within the schema.
func (ts *typeScript) referred(ref, indent string) string {
	if ts.depth >= maxReferences {
		return "unknown"
	}
	ts.depth++
	defer func() { ts.depth-- }()
	at := ts.root
	for part := range strings.SplitSeq(strings.Trim(strings.TrimPrefix(ref, "#"), "/"), "/") {
		if inner, ok := at.(map[string]any); ok && part != "" {
			at = inner[strings.NewReplacer("~1", "/", "~0", "~").Replace(part)]
		}
	}
	return ts.of(at, indent)
}

func (ts *typeScript) named(name any, s map[string]any, indent string) string {
	switch name {
	case "string", "number", "boolean", "null":
		return fmt.Sprint(name)
	case "integer":
		return "number"
	case "array":
		return "Array<" + ts.of(s["items"], indent) + ">"
	}
	if properties, ok := s["properties"].(map[string]any); ok {
		return ts.object(properties, s, indent)
	}
	if name == "object" {
		return "Record<string, unknown>"
	}
	return "unknown"
}

var plainName = regexp.MustCompile(`^[A-Za-z_$][\w$]*$`)

func (ts *typeScript) object(properties, s map[string]any, indent string) string {
	required, _ := s["required"].([]any)
	var b strings.Builder
	b.WriteString("{\n")
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		inner := indent + "  "
		if about, ok := properties[name].(map[string]any); ok {
			if text, ok := about["description"].(string); ok {
				b.WriteString(comment(text, inner))
			}
		}
		optional := "?"
		if slices.Contains(required, any(name)) {
			optional = ""
		}
		key := name
		if !plainName.MatchString(name) {
			key = literal(name)
		}
		fmt.Fprintf(&b, "%s%s%s: %s\n", inner, key, optional, ts.of(properties[name], inner))
	}
	return b.String() + indent + "}"
}
