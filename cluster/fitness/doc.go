// Package fitness decides whether a node is fit, must step aside for a stated reason, or must restart because its log has stopped.
//
// Each node judges only itself. It compares its [Vitals] with the reports of the witnesses, which are the core nodes, and
// steps aside only if they can do better. Reports and verdicts travel by gossip, so they need neither the log nor a disk.
//
//	      a lasting fault              a bad disk
//	Fit ──────────────────> Aside ──────────────────> CutOff
//	    <──────────────────       <──────────────────
//	      no fault during a probation, or the others need the node
//
// The [Judge] has the rules, and the [SelfCheck] applies them. No goroutine outlives [SelfCheck.Run].
package fitness
