package admin_test

import (
	"bytes"
	"fmt"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// upload posts the form of the import with a file.
func (s *season) upload(file string, form url.Values) response {
	s.t.Helper()
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	w, err := parts.CreateFormFile("file", "season.csv")
	must(s.t, err)
	_, err = io.WriteString(w, file)
	must(s.t, err)
	for name, values := range form {
		for _, value := range values {
			must(s.t, parts.WriteField(name, value))
		}
	}
	must(s.t, parts.Close())
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.url+"/admin/import", &body)
	must(s.t, err)
	req.Header.Set("Content-Type", parts.FormDataContentType())
	req.Header.Set("Hx-Request", "true")
	resp, err := s.planner.client.Do(req)
	must(s.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must(s.t, err)
	return response{resp.StatusCode, resp.Header, string(text)}
}

var sentInput = regexp.MustCompile(`type="hidden" name="([^"]+)" value="([^"]*)"|type="checkbox" name="(\w+)" value="([^"]*)" checked`)

// sentInputs returns what a browser would send of a response's hidden inputs and checkboxes.
func sentInputs(a response) url.Values {
	form := url.Values{}
	for _, m := range sentInput.FindAllStringSubmatch(a.body, -1) {
		form.Add(m[1]+m[3], html.UnescapeString(m[2]+m[4]))
	}
	return form
}

// finishImport presses the buttons that follow a preview, and returns the list of messages between them.
func (s *season) finishImport(file string, form url.Values) response {
	s.t.Helper()
	form.Set("import", "yes")
	imported := s.upload(file, form)
	imported.shows(s.t, "Imported")
	if strings.Contains(imported.body, "Send the details") {
		form = sentInputs(imported)
		form.Set("import", "send")
		s.upload(file, form).shows(s.t, "on their way")
	}
	return imported
}

// awaitDetails waits until a number of a wedding's recipients have received a message.
func (s *season) awaitDetails(id string, recipients int) {
	s.t.Helper()
	testkit.EventuallyEqual(s.t, "the details to arrive", recipients, func() (informed int) {
		w, err := s.stored.Get(s.t.Context(), id)
		must(s.t, err)
		for _, row := range s.stored.Rows(w) {
			if len(row.Delivered) > 0 {
				informed++
			}
		}
		return informed
	})
}

func TestAnImportAsksWhomTheEditorAsks(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	file := func(couple string, guests int, florist string) string {
		return fmt.Sprintf("Wedding ID,Couple,Date,Guests,Florist,Florist email,Caterer,Caterer email,DJ,DJ email\n"+
			"w1,%s,%s,%d,%s,rosa@example.com,Kitchen,kitchen@example.com,Spin,spin@example.com\n", couple, s.day.AddDate(0, 0, 40).Format(time.DateOnly), guests, florist)
	}
	preview := func(file string) url.Values { return sentInputs(s.upload(file, nil)) }
	first := file("Ida & Bo Meier", 85, "Rosa Blumen")
	s.finishImport(first, preview(first))
	s.awaitDetails("w1", 3) // a preview also lists whoever still lacks them
	w, err := s.stored.Get(t.Context(), "w1")
	must(t, err)
	rows := map[string]string{}
	for _, p := range w.Participants {
		rows[p.Name] = p.ID
		s.confirm("w1", p.ID)
	}
	s.planner.await(idas, "Everyone confirmed")

	respelled := file("Ida & Bo Meyer", 85, "Rosa Blumen")
	s.finishImport(respelled, preview(respelled)).hides(t, "Who gets what")
	s.planner.await(idas, "Bo Meyer", "Everyone confirmed")

	larger := file("Ida & Bo Meyer", 86, "Rosa Blumen")
	form := preview(larger)
	if got, want := form["confirm"], []string{"2.ask." + rows["Kitchen"]}; !slices.Equal(got, want) {
		t.Errorf("%q are ticked, want %q", got, want)
	}
	messages := s.finishImport(larger, form)
	messages.shows(t, "Kitchen")
	messages.hides(t, "Rosa", "Spin")
	s.planner.await(idas, "85 → 86", "2 of 3")
	s.confirm("w1", rows["Kitchen"])

	larger = file("Ida & Bo Meyer", 87, "Rosa Blumen")
	form = preview(larger)
	form["confirm"] = []string{"2.ask." + rows["Spin"], "2.ask." + rows["Rosa Blumen"]}
	messages = s.finishImport(larger, sentInputs(s.upload(larger, form))) // each tick previews the file again
	messages.shows(t, "Rosa", "Spin")
	messages.hides(t, "Kitchen")
	s.planner.await(idas, "86 → 87", "1 of 3")

	renamed := file("Ida & Bo Meyer", 87, "Rosa Blum")
	s.finishImport(renamed, preview(renamed))
	for _, path := range []string{idas, "/admin/suppliers"} {
		page := s.signedIn(t, adminKey).get(path)
		page.shows(t, "Rosa Blum")
		page.hides(t, "Rosa Blumen")
	}
}

func TestAnImportRenamesASupplierOnlyIfTheFileHasANewName(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.staff(`"dinner":{"title":"Dinner","time":"19:00"}`)
	importAs := func(name, phone, want string) {
		t.Helper()
		file := "Wedding ID,Couple,Date,Florist,Florist email,Florist phone\nw1,Ida & Bo," + s.day.AddDate(0, 0, 40).Format(time.DateOnly) + "," + name + ",rosa@example.com," + phone + "\n"
		preview := s.upload(file, nil)
		preview.shows(t, want)
		s.finishImport(file, sentInputs(preview))
		s.planner.get(idas).shows(t, want, phone)
		s.signedIn(t, adminKey).get("/admin/suppliers").shows(t, want)
	}
	importAs("Rosa Blumen", "+491712345671", "Rosa Blumen")
	w, err := s.stored.Get(t.Context(), "w1")
	must(t, err)
	s.planner.post(idas+"/people/"+w.Participants.Active()[0].ID+"/rename", formOf("name", "Rosa Floristik", "role", "florist"), htmx()...).shows(t, "Saved")
	importAs("Rosa Blumen", "+491712345672", "Rosa Floristik")
	importAs("", "+491712345673", "Rosa Floristik")
	importAs("Rosengarten", "+491712345674", "Rosengarten")
}
