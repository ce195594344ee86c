//go:build linux && amd64 && !static

package embedded

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ebitengine/purego"
)

// InstallCommand installs the engine release that wedsync is tested with. Run it in the node's working directory.
// Older releases, including the one that npm picks by default, cannot accept connections.
const InstallCommand = "npm install @chdb/lib-linux-x64-gnu@26.7.3-stable.1"

const installFolder = "the folder that the node runs in"

// runLibrary runs clickhouse-local until it exits, and returns its error message, if any. args[0] is the program name.
func runLibrary(path string, args []string) error {
	library, err := purego.Dlopen(path, purego.RTLD_NOW|purego.RTLD_GLOBAL)
	if err != nil {
		return fmt.Errorf("load %s: %w", path, err)
	}
	var query func(argc int32, argv **byte) uintptr
	var failure func(result uintptr) string
	for name, function := range map[string]any{"chdb_query_cmdline": &query, "chdb_result_error": &failure} {
		symbol, err := purego.Dlsym(library, name)
		if err != nil {
			return fmt.Errorf("load %s: %w; install a supported library with %q", path, err, InstallCommand)
		}
		purego.RegisterFunc(function, symbol)
	}
	argv := make([]*byte, 0, len(args)+1)
	for _, arg := range args {
		argv = append(argv, &append([]byte(arg), 0)[0])
	}
	argv = append(argv, nil)
	result := query(int32(len(args)), &argv[0])
	if result == 0 {
		return errors.New("clickhouse-local failed without an error message")
	}
	if text := strings.TrimSpace(failure(result)); text != "" {
		return errors.New(text)
	}
	return nil
}
