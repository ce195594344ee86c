package sheet_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/export/sheet"
)

func TestFormulasStayTextAndNumbersStayNumbers(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	w := sheet.NewWriter(&out)
	if err := errors.Join(
		w.Write("=1+1", "+49 30", "-x", "@home", "\t=A1", "a=b;=c", `Zoë, "Z"`),
		w.Write(-3, -0.25, 1e21, uint64(7), sheet.Number("-1.50"), nil, true), w.Flush(),
	); err != nil {
		t.Fatal(err)
	}
	want := "'=1+1,'+49 30,'-x,'@home,'\t=A1,a=b;'=c,\"Zoë, \"\"Z\"\"\"\n-3,-0.25,1000000000000000000000,7,-1.50,,true\n"
	if out.String() != want {
		t.Errorf("got  %q\nwant %q", &out, want)
	}
}
