package e2e_test

import (
	"context"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestLongCallSheetsInTheBrowser runs loadtest/js/admin/callsheet.mjs. The ceremony of a wedding with 30 items and 8 suppliers
// moves, and then the day runs late.
func TestLongCallSheetsInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	node := newTestNode(t, "--clickhouse", "off", "--set", "portal.accounts=agency-mail", "--set", "planner.mobile=+49 171 2345678")
	requireTokens(node.Node) // the pages must use their tokens
	node.start(ctx)
	runWithMail(ctx, t, node, "callSheets")
}

// TestLongFirstDayInTheBrowser runs loadtest/js/admin/firstday.mjs. A planner sets up an empty node, gets her first confirmation,
// changes a wedding, replaces a supplier and imports a spreadsheet.
func TestLongFirstDayInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	node := newTestNode(t, "--clickhouse", "off")
	node.start(ctx)
	runWithMail(ctx, t, node, "firstDay")
}

// TestLongEditorInTheBrowser runs loadtest/js/admin/editor.mjs. A planner pastes, types, shifts and sends a day of 30 items.
func TestLongEditorInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	node := newTestNode(t, "--clickhouse", "off", "--set", "portal.accounts=agency-mail")
	node.start(ctx)
	runWithMail(ctx, t, node, "editor")
}

// TestLongAgenciesInTheBrowser runs loadtest/js/admin/agencies.mjs. Two agencies work side by side, and share a supplier.
func TestLongAgenciesInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	node := newTestNode(t, "--clickhouse", "off", "--set", "portal.accounts=agency-mail")
	node.start(ctx)
	runWithMail(ctx, t, node, "agencies")
}

// runWithMail runs a browser suite beside an SMTP server, and stops the node.
func runWithMail(ctx context.Context, t *testing.T, node *testNode, suite string) {
	t.Helper()
	mail, err := vendors.StartEmail(ctx, vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := mail.Close(); err != nil {
			t.Error(err)
		}
	})
	runBrowserSuite(ctx, t, node, map[string]any{"suite": suite, "vendors": map[string]string{"email": mail.URL()}})
	node.stop(ctx)
}
