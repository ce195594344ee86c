package exchange

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
)

const renewedTimeout = 10 * time.Second

// storeRenewed stores the secrets that an adapter outside wedsync has renewed, even if ctx is done. The registry keeps the
// tokens of the built-in adapters.
func (s *Service) storeRenewed(ctx context.Context, id string, conn contract.Connection) {
	renewer, ok := conn.(contract.Renewer)
	if !ok {
		return
	}
	if renewed := renewer.Renewed(); len(renewed) > 0 {
		if e, ok := s.Registry.Lookup(id); ok && e.Integration.Account != "" {
			id = e.Integration.Account
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewedTimeout)
		defer cancel()
		if err := s.Registry.SetSecrets(ctx, id, renewed); err != nil {
			s.Log.Warn().Err(err).Str("integration", id).Msg("cannot store a secret that the vendor renewed")
		}
	}
}
