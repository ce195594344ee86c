// Package metric registers the metrics of components whose registry is optional.
package metric

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// Register registers the collectors with reg, unless reg is nil.
func Register(reg prometheus.Registerer, all ...prometheus.Collector) (err error) {
	for i := 0; i < len(all) && reg != nil; i++ {
		err = errors.Join(err, reg.Register(all[i]))
	}
	return err
}
