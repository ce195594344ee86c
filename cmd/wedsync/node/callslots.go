package node

import (
	"cmp"
	"fmt"
	"syscall"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/delivery"
)

// filesPerSlot leaves open files for idle connections, name lookups, the log and clients.
const filesPerSlot = 4

// callSlots returns the limit on calls in flight, and logs it.
func callSlots(c DeliveryConfig, log zerolog.Logger) (int, error) {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return 0, fmt.Errorf("read the limit on open files: %w", err)
	}
	wanted := cmp.Or(c.MaxConcurrentWebhooks, delivery.NodeCalls)
	slots := int(min(uint64(wanted), files.Cur/filesPerSlot))
	message := "limit on concurrent calls"
	if slots < wanted {
		message = fmt.Sprintf("the limit on open files restricts concurrent calls; %d calls need ulimit -n %d", wanted, wanted*filesPerSlot)
	}
	log.Info().Int("calls", slots).Uint64("open_files", files.Cur).Msg(message)
	return slots, nil
}
