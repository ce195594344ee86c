package vendors

import "context"

// ShootQ simulates the service in front of a studio's ShootQ account.
type ShootQ struct{ *photoCRM }

var _ Sender = (*ShootQ)(nil)

// StartShootQ starts the simulator. ctx applies only to startup.
func StartShootQ(ctx context.Context, cfg Config) (*ShootQ, error) {
	return startPhotoCRM(ctx, "shootq", "ShootQ", cfg, func(s *photoCRM) *ShootQ { return &ShootQ{s} })
}
