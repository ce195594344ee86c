// Package nodeproc runs wedsync nodes as child processes and calls their HTTP API. Package rig builds
// clusters from them.
//
//	n, err := nodeproc.Start(nodeproc.Config{Binary: "bin/wedsync", Dir: dir})
//	err = n.Ready(ctx)
//	api, err := n.Client()
//	err = api.Connect(ctx, integration, secrets)
//	n.Kill()                                       // or n.Stop(ctx)
//
// Each Node has one goroutine, which waits for its process. On Linux the process is killed when the parent
// exits, even if the parent crashes.
package nodeproc
