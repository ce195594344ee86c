package privacy

import (
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/keeper"
)

// Service searches and erases the stored weddings. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	Weddings *keeper.Service
}

// New returns a Service.
func New(weddings *keeper.Service) *Service {
	return &Service{Common: weddings.Common, Weddings: weddings}
}
