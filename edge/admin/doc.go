// Package admin serves the web interface for managing integrations, at /admin.
//
// Its only state is in memory: the open live views and short-lived caches. Sessions are stored by
// [access.Sessions]. Every read and write calls a service in [api.Services], acting as the signed-in key, so the pages have
// the same scopes, owner limits, audit records and errors as the API.
//
// # Packages
//
// internal/planner and internal/operator have the pages, and do not import each other. Both use internal/site, which has the
// sessions, the router, the layout and the shared components.
//
// # Adding a page
//
// A page consists of name.go, with its routes, handlers and data, and the template name.templ.
//
//  1. Register the page in Handler.Route with s.Page, or in a function routeName if it has more routes: s.Act for each action,
//     and s.Part for each fragment that the page loads with htmx. Use site.About for a handler that first needs the
//     object in the path. The incident banner and the navigation's badges are in internal/site/banner.go.
//  2. The handler receives a site.Visit, which has the request and the services, and a context for the signed-in key. It returns a site.Screen
//     with a title, a body and live parts. A live part is a component whose root element has the part's ID. While
//     the page is open, the handler runs again every second, and the parts that changed are sent to the browser.
//     The script swaps them in and preserves focus, scroll position and form input.
//  3. An action returns the component to swap into its form's hx-target. An error becomes a notice, or appears
//     next to the field that it names (see site.WrongField). A form that creates an object carries a token from
//     site.NewForm, so that submitting it twice creates only one. Do not name a field "form", or "id" in a form that is
//     morphed: the field would hide a property of the form that htmx reads.
//  4. Write name.templ, run "make generate" and commit both files. Prefer the existing classes in static/app.css.
//     The content security policy forbids style attributes, inline scripts and hx-on. Use @drawing for a chart.
//  5. Add a file to loadtest/js/admin that lists the URLs to check and the flows that must work.
//     TestLongAdminTour in loadtest/e2e runs it. With WEDSYNC_SHOTS=1, it saves screenshots in coverage/admin.
//
// The editor is the one page that its own script renders. It is in static/editor, typed with JSDoc, and "make lint-js" checks it.
//
// If a page needs an operation that only HTTP serves, keep the result of its op.Add in a field of its service.
//
// # Goroutines
//
// Each distinct open view has one goroutine, however many browsers show it. The goroutine stops when the last
// browser disconnects or [Admin.Shutdown] is called.
package admin
