package upgrade_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// excludedTests returns the release's tests that the current program need not pass.
func excludedTests(r *release) []string {
	switch r {
	case latestRelease, sixthRelease:
		return nil
	case fifthRelease:
		return []string{"TestFirstDayInTheBrowser"} // It pins the layout of the import page, which had no step for sending.
	}
	excluded := []string{
		"TestAdminPage", "TestClusterPage", // They find elements by their labels, which are text for people.
		"TestRollingUpgrade", // It needs the repository. This package has its own.
		"TestEventLogFull",   // It expects a log of delivered events to reject new ones, which was a bug.
	}
	if r == fourthRelease || r == thirdRelease {
		// They fill in the form that the editor has replaced, or expect a wedding only once on the planner's list.
		excluded = append(excluded, "TestFirstDayInTheBrowser", "TestDateChangeIsConfirmedInTheBrowser")
	}
	if r == firstRelease {
		// It expects deliveries to stop while the record log is full, which was a bug.
		excluded = append(excluded, "TestRecordLogFull")
	}
	return excluded
}

// patch replaces the matches of a regular expression in the files of a release that match a glob.
type patch struct{ glob, pattern, replacement string }

// sentencePatches keep the released tests from comparing sentences for people.
var sentencePatches = []patch{
	// In a document, "..." matches any text.
	{"docs/*.md", `"(title|detail|reason)":"[^"]* [^"]*"([,}])`, `"$1":"..."$2`},
	{"docs/workflows.md", `the vendor failed: .*`, `...`},
	{"docs/workflows.md", `Ceremony: \[\^"\]\*'\nCeremony: Saturday 25 September.*`, "25 September' | head -1\n25 September"},
	{"loadtest/e2e/*_test.go", `strings\.Contains\(([\w.]+), "[a-z ]+ [a-z]+"\)`, `strings.Contains($1, "")`},
	{"loadtest/e2e/store_test.go", `strings\.Contains\(o\.complaint\(\), w\)`, `strings.Contains(o.complaint(), "")`},
	// The one log line that a test waits for is found by its level instead of its message.
	{"loadtest/e2e/station_test.go", `line\["message"\] == message`, `line["level"] == "warn" && line["error"] != nil`},
}

// headlinePatch keeps the released documents from comparing the first line of a message to a person.
var headlinePatch = patch{"docs/workflows.md", `(\nSubject: |\n\{"text":"|\nNew date: Saturday 25 September)[^"\n]*`, `${1}...`}

// manualPatch updates the page that an error refers to. The released tests expect the text of their own error.
var manualPatch = patch{"cluster/journal/errors.go", `docs/backup\.md`, `docs/operate/backup.md`}

// newFieldsPatch lets responses gain fields. The release's OpenAPI document still judges everything else in them.
var newFieldsPatch = patch{
	"edge/api/apitest/document.go",
	`bytes\.NewReader\(text\)`,
	"strings.NewReader(strings.ReplaceAll(string(text), `\"additionalProperties\":false`, `\"additionalProperties\":true`))",
}

// guessedRolePatches settle the roles that come from titles, which the sixth release sent unchecked.
var guessedRolePatches = []patch{
	{"loadtest/js/admin/review.mjs", `page\.getByText\('cellist for .*`, `button(entry(page, 'Cellist tunes up'), 'Keep').click();`},
	{"loadtest/js/admin/review.mjs", `'Remove barista'\)\.waitFor`, `'Keep').click`},
}

// utcPatch fixes a test that failed between 13:00 and 14:00 UTC, because it expected +00:00 in place of Z.
var utcPatch = patch{"loadtest/js/dates.mjs", `offset: `, `${0}hours === 0 ? 'Z' : `}

// locationPatch adds the place to the CRM's bodies in the documents that match a glob, because a bridge gets the whole wedding.
func locationPatch(glob string) patch {
	return patch{glob, `("shoot_date":"[^"]*")\}`, `$1,"location":"Old Mill"}`}
}

// venueFactsPatch lets the bodies for the venue's bridge gain the wedding's other facts, before and after the released fields.
var venueFactsPatch = patch{"docs/workflows.md", `("client_id":"c1",)("(?:event_date|guest_count)":[^,}]*),?([^}]*)\}\}`, `$1...$2,...$3...}}`}

// secondTemplatePatch counts the attempt with the general template, which follows if WhatsApp lacks the event's own.
var secondTemplatePatch = patch{"docs/workflows.md", `1( +132001)`, `2$1`}

// ownBookingPatches give the tour's wedding its own Tripleseat booking. The releases overwrote that of another wedding.
var ownBookingPatches = []patch{
	{"loadtest/js/admin/journeys.mjs", `venue: 'The Journey Barn'`, `$0, venueEventId: '700'`},
	{"loadtest/vendors/tripleseat.go", `req\.URL\.Path != "/v1/events/"\+tripleseatEvent\+"\.json"`, `$0 && req.URL.Path != "/v1/events/700.json"`},
}

// channelTitlePatch finds a delivery's row by its tooltip, because the row shows the couple instead of the channel.
var channelTitlePatch = patch{"loadtest/js/admin/integration.mjs", `getByText(\('supplier:dashboard:arrives'\))`, `getByTitle$1`}

// interruptedWritePatch lets the cluster demo's systems miss 16:00, because a repeated call writes the current wedding.
var interruptedWritePatch = patch{"loadtest/e2e/demo_test.go", `((?:CRM|system) \+15:00 )\.\*16:00 `, `$1`}

// correctionPatches correct wrong results in the documents of the first release: null erases a field in a CRM, and an
// unsigned request must not learn whether an integration exists. The last patch adds a field that is new in a response.
var correctionPatches = []patch{
	{"docs/*.md", `"location":null,|,"location":null|,"timeline":null,"special_requests":null`, ``},
	{"docs/*.md", `signature_missing`, `signature_invalid`},
	{"docs/*.md", `\{"v":1,"id":"timelines","pattern"`, `{"v":1,"id":"timelines","title":"...","pattern"`},
}

// The first release's CRM simulators require those nulls. The simulators of this commit accept both forms.
const lenientSimulators = "a167d72e050da699169bb94f5468f62c368abf9e"

// The released Slack simulators reject buttons, which Slack accepts. The simulator of this commit knows them.
const slackButtons = "cfab268b1ba6749c1e839d8eb42ac5474cdc7e84"

// serveWithCurrent is added to the released command-line tests, whose test binary acts as the wedsync command.
// It makes "wedsync serve" run the current program, so the released client talks to the current node. The program's path
// is formatted into it, because a released test may clear the environment.
const serveWithCurrent = `package main

import (
	"os"
	"syscall"
)

func init() {
	if os.Getenv(asCommand) != "" && len(os.Args) > 1 && os.Args[1] == "serve" {
		panic(syscall.Exec(%q, os.Args, os.Environ()))
	}
}
`

// TestReleasedSuites runs the releases' own tests against the current program: the end-to-end tests, the commands in
// their documents, and the search for leaked secrets.
func TestReleasedSuites(t *testing.T) { //nolint:paralleltest // Each suite keeps the machine busy.
	needOlderReleases(t)
	path := os.Getenv("PATH")
	if shell, err := exec.LookPath("chromium-headless-shell"); err == nil { // the first release looks only for chromium
		dir := t.TempDir()
		if err := os.Symlink(shell, filepath.Join(dir, "chromium")); err != nil {
			t.Fatal(err)
		}
		path = dir + string(os.PathListSeparator) + path
	}
	for _, r := range releases {
		prepareSuites(t, r)
		for _, suite := range []struct{ dir, tests string }{
			{"loadtest/e2e", "."},
			{"cmd/wedsync", "^(TestDocumentsAsWritten|TestSecretsShowNowhere)$"},
		} {
			t.Run(r.name()+"/"+suite.dir, func(t *testing.T) {
				cmd := exec.CommandContext(t.Context(), "go", "test", "-trimpath", "-vet=off", "-count=1", "-timeout=20m",
					"-run", suite.tests, "-skip", "^("+strings.Join(excludedTests(r), "|")+")$", "./"+suite.dir)
				cmd.Dir = r.source
				cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "WEDSYNC_BINARY="+current, "PATH="+path)
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Errorf("the released tests fail with the current program: %v\n%s", err, out)
				}
			})
		}
	}
}

// prepareSuites changes the extracted tests of a release so that they can judge the current program.
func prepareSuites(t *testing.T, r *release) {
	t.Helper()
	writeFile(t, filepath.Join(r.source, "cmd", "wedsync", "current_test.go"), fmt.Appendf(nil, serveWithCurrent, current))
	if r.since(thirdRelease) {
		applyPatches(t, r, []patch{channelTitlePatch})
	}
	if r == latestRelease {
		applyPatches(t, r, []patch{newFieldsPatch})
		linkServers(t, r)
		return
	}
	if r.since(thirdRelease) {
		applyPatches(t, r, ownBookingPatches)
	}
	if r.since(fifthRelease) {
		applyPatches(t, r, []patch{interruptedWritePatch})
	}
	if r == sixthRelease {
		applyPatches(t, r, []patch{newFieldsPatch, utcPatch, locationPatch("docs/*/*.md")})
		applyPatches(t, r, guessedRolePatches)
		linkServers(t, r)
		return
	}
	applyPatches(t, r, []patch{{"loadtest/e2e/store_test.go", `("format":|"format )2`, `${1}99`}}) // their example of a future format
	if r == firstRelease {
		applyPatches(t, r, correctionPatches) // These remove the nulls, so they must precede locationPatch.
	}
	applyPatches(t, r, []patch{headlinePatch, secondTemplatePatch, locationPatch("docs/*.md"), venueFactsPatch})
	switch r {
	case fifthRelease:
		// The choice of the late item repeats the titles under Today.
		applyPatches(t, r, []patch{{"loadtest/js/admin/editor.mjs", `'\.today'`, `'.today .progress'`}})
		applyPatches(t, r, []patch{manualPatch, newFieldsPatch})
		linkServers(t, r)
		return
	case fourthRelease:
		applyPatches(t, r, []patch{manualPatch})
		return
	case thirdRelease:
		prepareThirdRelease(t)
		return
	case firstRelease:
		replaceFiles(t, r, lenientSimulators, "loadtest/vendors/photocrm.go", "loadtest/vendors/clients.go")
	}
	replaceFiles(t, r, slackButtons, "loadtest/vendors/slackblocks.go")
	applyPatches(t, r, sentencePatches)
}

// linkServers lets a release's tests find the servers that "make deps" has unpacked.
func linkServers(t *testing.T, r *release) {
	t.Helper()
	tools, err := filepath.Abs(filepath.Join(root, ".tools"))
	if err == nil {
		err = os.Symlink(tools, filepath.Join(r.source, ".tools"))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// prepareThirdRelease allows for what the following release changed: the wording of a remedy, and the position of two
// buttons. It also installs the database of the release's outbox example, which the current tests do not use.
func prepareThirdRelease(t *testing.T) {
	t.Helper()
	applyPatches(t, thirdRelease, []patch{{"cluster/journal/errors.go", `, or start with an empty store`, ``}})
	replaceFiles(t, thirdRelease, fourthRelease.commit, "loadtest/js/admin/weddings.mjs")
	dir := filepath.Join(thirdRelease.source, "loadtest") // js/node_modules is a link to the current tests' modules
	if _, err := command(dir, nil, "npm", "install", "--prefix", ".", "--ignore-scripts", "@electric-sql/pglite@0.6.4"); err != nil {
		t.Fatal(err)
	}
}

// replaceFiles replaces files of a release with their versions in a later commit.
func replaceFiles(t *testing.T, r *release, commit string, names ...string) {
	t.Helper()
	for _, name := range names {
		text, err := command(root, nil, "git", "show", commit+":"+name)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, filepath.Join(r.source, name), text)
	}
}

func applyPatches(t *testing.T, r *release, patches []patch) {
	t.Helper()
	for _, p := range patches {
		files, err := filepath.Glob(filepath.Join(r.source, p.glob))
		if err != nil {
			t.Fatal(err)
		}
		pattern, matched := regexp.MustCompile(p.pattern), false
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			matched = matched || pattern.Match(text)
			writeFile(t, file, pattern.ReplaceAll(text, []byte(p.replacement)))
		}
		if !matched {
			t.Fatalf("%s: nothing in %s matches %s", r.name(), p.glob, p.pattern)
		}
	}
}

func writeFile(t *testing.T, name string, data []byte) {
	t.Helper()
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
}
