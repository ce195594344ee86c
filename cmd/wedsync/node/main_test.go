package node_test

import (
	"os"
	"testing"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/edge/api/apitest"
)

// responses checks every API response against the OpenAPI document.
var responses apitest.Checker

func TestMain(m *testing.M) {
	embedded.MaybeRunChild()
	os.Exit(responses.Main(m).Run())
}
