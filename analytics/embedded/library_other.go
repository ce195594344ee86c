//go:build !linux || !amd64 || static

package embedded

import "fmt"

// InstallCommand downloads the latest clickhouse binary to the current directory, on Linux and macOS, amd64 and arm64
// (clickhouse.com/docs/get-started/setup/self-managed/quick-install).
const InstallCommand = "curl https://clickhouse.com/ | sh"

// installFolder is not the node's working directory. For a service that is the data directory, where the name
// clickhouse is already taken.
const installFolder = "a folder of the PATH"

// runLibrary always fails, because this build cannot load shared libraries.
func runLibrary(path string, _ []string) error {
	return fmt.Errorf("load %s: only the linux/amd64 packages and archives of wedsync can load this library; use a clickhouse binary instead", path)
}
