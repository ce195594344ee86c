package main

import (
	"errors"
	"testing"

	api "github.com/wedsync/wedsync/edge/client"
)

func TestScheduleClientAndCommands(t *testing.T) {
	t.Parallel()
	o, ctx, none := newWeddingOffice(t), t.Context(), api.PatchOptions{}
	must := func(s api.ChangedSchedule, err error) api.ChangedSchedule {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	o.patch(o.Client, "w5", api.WeddingChanges{Couple: "Åsa & Rui", Start: nextYearIn("YEAR-08-14T15:00:00+02:00")})
	supplier := o.hire("w5")
	o.expect("", "weddings schedule w5", exitOK, "0 items, on time")
	first := must(o.EditItems(ctx, "w5", map[string]*api.Item{
		"photos": {Title: "Photos", After: "ceremony", Offset: 60, Duration: 50, Participants: []string{"42"}},
		"ferry":  {Title: "Ferry", Start: nextYearIn("YEAR-08-14T15:00:00Z"), Place: "Pier 4"},
		"bus":    {Title: "Bus", Time: "09:05"},
	}, none))
	must(o.RemoveItem(ctx, "w5", "bus", api.PatchOptions{Version: &first.Version}))
	_, err := o.ChangeItem(ctx, "w5", "ferry", map[string]any{"place": nil}, api.PatchOptions{Version: &first.Version})
	if _, ok := errors.AsType[*api.StaleVersionError](err); !ok || len(first.Items) != 4 {
		t.Errorf("got %+v, and for an outdated version %v", first.Items, err)
	}
	const photos = "photos YEAR-08-14T16:00:00+02:00 YEAR-08-14T16:50:00+02:00 Photos ceremony +60 min - 42"
	o.expect("", "weddings show w5", exitOK, "schedule 3 items - api", photos)
	o.expect("", "weddings late w5 25 --dry-run", exitOK, "would be 25 min late", "no_fit photos Photos now ends at 17:15, after Ferry at 17:00.")
	o.expect("", "weddings schedule w5", exitOK, "3 items, on time", photos, "Ferry fixed Pier 4 everybody")
	o.expect("", "weddings late w5 25 --keep-ceremony", exitFailed, "would move nothing")
	o.expect("", "weddings late w5 25 --from photos", exitOK, "w5: 25 min late", "ceremony YEAR-08-14T15:00", "ceremony +60 min, 25 min late")
	o.expect("", "--json weddings schedule w5", exitOK, `"delay": 25`)
	o.expect("", "weddings late w5 0", exitOK, "on time", photos)
	o.expect("", "weddings late w6 5", exitFailed, "404")

	item, err := supplier.Item(ctx, "w5", "photos")
	if err != nil {
		t.Fatal(err)
	}
	item.Offset = 30
	if s := must(supplier.SetItem(ctx, "w5", item, none)); s.Items[1].Start != nextYearIn("YEAR-08-14T15:30:00+02:00") {
		t.Errorf("got %+v", s.Items)
	}
}
