package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	namedPath    = regexp.MustCompile("`([A-Za-z0-9_./-]+)`|\\]\\(([A-Za-z0-9_./-]+)\\)")
	inRepository = regexp.MustCompile(`^(actors|analytics|cluster|cmd|deploy|docs|edge|loadtest)(/|$)`)
)

// TestNamedFilesExist checks the paths in the pages about the code. A bare file name must exist in a
// directory that the same paragraph mentions earlier.
func TestNamedFilesExist(t *testing.T) {
	t.Parallel()
	root := filepath.Join("..", "..")
	exists := func(path string) bool {
		_, err := os.Stat(filepath.Join(root, path))
		return err == nil
	}
	for doc, least := range map[string]int{"ARCHITECTURE.md": 15, "CONTRIBUTING.md": 30, "docs/develop/internals.md": 20, "README.md": 10} {
		text, err := os.ReadFile(filepath.Join(root, doc))
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for paragraph := range strings.SplitSeq(string(text), "\n\n") {
			var folders []string
			for _, m := range namedPath.FindAllStringSubmatch(paragraph, -1) {
				name := m[1] + m[2]
				switch {
				case inRepository.MatchString(name):
					folders = append(folders, name, filepath.Dir(name))
					if !exists(name) {
						t.Errorf("%s names %s, which does not exist", doc, name)
					}
				case filepath.Ext(name) == ".go" && len(folders) > 0: // without a directory, the name applies to every package
					if !slices.ContainsFunc(folders, func(f string) bool { return exists(filepath.Join(f, name)) }) {
						t.Errorf("%s names %s, which is in none of %v", doc, name, folders)
					}
				default:
					continue
				}
				found++
			}
		}
		if found < least {
			t.Errorf("%s: found only %d paths", doc, found)
		}
	}
}

var (
	relativeLink      = regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`)
	markdownHeading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	droppedFromAnchor = regexp.MustCompile(`[^\w -]`)
)

// TestDocumentLinksResolve checks that every relative link in the docs points to an existing file and heading.
func TestDocumentLinksResolve(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"../../*.md", "../../docs/*.md", "../../docs/*/*.md", "../../edge/client/js/*.md"} {
		pages, err := filepath.Glob(pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no pages match %s: %v", pattern, err)
		}
		for _, path := range pages {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, link := range relativeLink.FindAllStringSubmatch(string(text), -1) {
				target := text
				if link[1] != "" {
					if target, err = os.ReadFile(filepath.Join(filepath.Dir(path), link[1])); err != nil {
						t.Errorf("%s has a broken link: %v", path, err)
						continue
					}
				}
				if link[2] != "" && !slices.Contains(headingAnchors(string(target)), link[2]) {
					t.Errorf("%s links to %s#%s, but that heading does not exist", path, link[1], link[2])
				}
			}
		}
	}
}

// headingAnchors returns the anchors that GitHub generates for the headings of a Markdown page.
func headingAnchors(text string) (anchors []string) {
	for _, m := range markdownHeading.FindAllStringSubmatch(text, -1) {
		anchors = append(anchors, strings.ReplaceAll(droppedFromAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return anchors
}

// TestPagesNamedByTheProgramExist checks the pages to which errors, help, comments and deployment files refer.
func TestPagesNamedByTheProgramExist(t *testing.T) {
	t.Parallel()
	page := regexp.MustCompile(`docs/[\w/-]+\.md`)
	source := regexp.MustCompile(`^(actors|analytics|cluster|cmd|deploy|edge)/.*\.(go|json|tpl|ya?ml)$`)
	root := os.DirFS("../..")
	found := 0
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "." && (!inRepository.MatchString(path) || entry.Name() == "node_modules"):
			return fs.SkipDir
		case !source.MatchString(path):
			return nil
		}
		text, err := fs.ReadFile(root, path)
		for _, name := range page.FindAllString(string(text), -1) {
			found++
			if _, missing := fs.Stat(root, name); missing != nil {
				t.Errorf("%s refers to %s, which does not exist", path, name)
			}
		}
		return err
	})
	if err != nil || found < 30 {
		t.Errorf("found only %d references: %v", found, err)
	}
}
