package load

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"syscall"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/internal/surge"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// otherFiles is the allowance for file descriptors other than client connections: vendor calls, API requests and
// the log's files.
const otherFiles = 500

// CheckFiles returns an error if the open file limit is too low for the profile's clients. Nodes that this
// process starts inherit the limit.
func (p *Profile) CheckFiles() error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return fmt.Errorf("reading the open file limit: %w", err)
	}
	return p.fits(uint64(limit.Cur)) //nolint:unconvert // it is signed on some systems
}

func (p *Profile) fits(files uint64) error {
	if need := uint64(surge.MaxConnections + otherFiles); p.Surge != nil && need > files {
		return fmt.Errorf("a surge needs about %d open files, but the limit is %d; raise it (ulimit -n %d)", need, files, need)
	}
	if need := p.Population.Clients + otherFiles; uint64(need) > files { // #nosec G115 -- at least 0: see validate
		return fmt.Errorf("%d clients need about %d open files, but the limit is %d; raise it (ulimit -n %d) or lower --clients",
			p.Population.Clients, need, files, need)
	}
	return nil
}

// checkAccess verifies that each node is reachable and accepts the API key.
func (r *run) checkAccess(ctx context.Context) {
	for _, n := range r.nodes {
		err := n.api.Call(ctx, http.MethodGet, "/api/mappings?limit=1", nil, nil)
		if status, ok := errors.AsType[*nodeproc.StatusError](err); ok && status.Status == http.StatusUnauthorized {
			must.Failf("%s rejected the API key; use a key of that cluster", n.url)
		}
		if err != nil {
			must.Failf("%s is unreachable or is not a wedsync node: %w", n.url, err)
		}
	}
}
