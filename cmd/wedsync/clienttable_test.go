package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSyncProfilesFromCSV(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	file := filepath.Join(t.TempDir(), "clients.csv")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("Our couples\n\nCode;Paar;E-Mail;Hochzeit;Farbe\n0021;Zoë & Tom;zoe@example.com;04.03.2027;rot\n")
	sync := []string{"integrations", "sync-profiles", "sim-studiocloud", "@" + file}
	if got := d.run(sync...); got.code != exitUsage || !strings.Contains(got.errors, "line 3: ") || !strings.Contains(got.errors, "--column") {
		t.Errorf("without an id: %+v", got)
	}
	sync = append(sync, "--column=Code=clientId")
	if got := d.run(sync...); got.code != exitUsage || !strings.Contains(got.errors, "line 4: Hochzeit: 04.03.2027") {
		t.Errorf("an ambiguous date: %+v", got)
	}
	sync = append(sync, "--dates=dmy")
	const shown = "column    profile field\nCode      clientId\nPaar      name\nE-Mail    email\nHochzeit  weddingDate\nFarbe     -\n\n1 clients, starting with:\n"
	if got := d.answering(strings.NewReader("no\n"), sync...); got.code != exitFailed || !strings.HasPrefix(got.out, shown) || !strings.Contains(got.out, "0021      Zoë & Tom  zoe@example.com  -      2027-03-04") {
		t.Errorf("answered no: %+v", got)
	}
	d.do(append(sync, "--dry-run")...)
	if got := len(d.sims.StudioCloud.Clients()); got != 0 {
		t.Fatalf("the vendor received %d clients", got)
	}
	d.do(append(sync, "--yes", "--wait")...)
	if got := d.sims.StudioCloud.Clients(); len(got) != 1 {
		t.Errorf("the vendor has %+v", got)
	}
}

func TestSyncProfilesPreviewsATable(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "contacts.csv")
	if err := os.WriteFile(file, []byte("Name,E-mail\nRen\xe9e,r@example.org\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		flags       string
		code        int
		out, errors string
	}{
		{"--encoding windows-1252 --dry-run", exitUsage, "", "--id-from email"},
		{"--id-from email --encoding windows-1252 --dry-run", exitOK, "Renée", ""},
		{"--id-from email --encoding windows-1252 --dry-run --json", exitOK, "Renée", ""},
		{"--id-from email --encoding windows-1252", exitFailed, "Renée", "nothing was changed"},
		{"--id-from email --dry-run", exitUsage, "", "windows-1252 reads: Renée"},
		{"--id-from email --yes", exitUsage, "", "is not UTF-8"},
	} {
		args := append([]string{"integrations", "sync-profiles", "crm", "@" + file}, strings.Fields(c.flags)...)
		got := wedsyncWith(t.Context(), nil, strings.NewReader("no\n"), args...)
		if got.code != c.code || !strings.Contains(got.out, c.out) || !strings.Contains(got.errors, c.errors) {
			t.Errorf("%s: %+v", c.flags, got)
		}
	}
}
