package admin_test

import (
	"reflect"
	"slices"

	"github.com/wedsync/wedsync/edge/admin"
)

// routesOf returns the patterns of the pages, and of all routes that need a session. It uses reflection because only
// tests need the list.
func routesOf(a *admin.Admin) (pages, all []string) {
	site := reflect.ValueOf(a.Server).Elem().FieldByName("router")
	for _, page := range site.FieldByName("pages").Seq2() {
		pages = append(pages, "GET "+page.Elem().FieldByName("Path").String())
	}
	all = slices.Clone(pages)
	for _, pattern := range site.FieldByName("endpoints").Seq2() {
		all = append(all, pattern.String())
	}
	return pages, all
}
