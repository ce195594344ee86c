package weddings

import (
	"maps"
	"strings"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// laterTitles are the titles that [Options.Basic] ignores, besides those of suppliers. Add each new title here, because
// a script's file may have a column of that name with other contents.
const laterTitles = "bigday thebigday brideandgroom bridegroom ceremonyvenue ceremonylocation receptionvenue receptionlocation " +
	"estimatedguestcount estimatedguests expectedguests"

// schemaFor returns the schema with which a file is read.
func schemaFor(o Options) table.Schema {
	if !o.Basic {
		s := schema
		s.NoIDs = o.WithoutIDs
		return s
	}
	titles := maps.Clone(schema.Titles)
	maps.DeleteFunc(titles, func(field, _ string) bool { return strings.HasPrefix(field, supplierName) })
	return table.Schema{Subject: schema.Subject, Example: schema.Example, ID: schema.ID, Name: schema.Name, Titles: titles, Ignored: laterTitles}
}
