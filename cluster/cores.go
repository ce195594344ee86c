package cluster

import "fmt"

// CoresMissing explains why the node named self, which started with an empty data folder, cannot open the log
// yet. cores is the configured number of core nodes. It returns "" if the node need not wait.
func CoresMissing(self string, members []Member, cores int) string {
	var withData, empty int
	waits := false
	for _, m := range members {
		switch {
		case !m.Roles.Has(Core):
		case m.Empty:
			empty++
			waits = waits || m.Name == self
		default:
			withData++
		}
	}
	switch {
	case !waits, withData > cores/2, withData == 0 && empty >= cores:
		return ""
	case withData == 0:
		return fmt.Sprintf("this node's data folder is empty, and only %d of %d core nodes are running; a new log is created once all of them are", empty, cores)
	}
	return fmt.Sprintf("this node's data folder is empty; of %d core nodes, %d are running with log data and %d are running without it: "+
		"start more than half of the nodes that have log data, or restore a backup (docs/operate/backup.md)", cores, withData, empty)
}
