package main

import (
	"cmp"
	_ "embed"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/operate"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// exampleConfig describes every setting, with its default.
//
//go:embed wedsync.example.yaml
var exampleConfig string

type configCmd struct {
	Check   configCheckCmd   `cmd:"" help:"Check the configuration, without starting a node."`
	Example configExampleCmd `cmd:"" help:"Print a configuration file that describes every setting."`
}

type configCheckCmd struct{ operate.ConfigFlags }

func (configCheckCmd) Help() string {
	return `The command reads the same file, environment and flags as "wedsync serve", and lists every error with its
location. It names the file and the variables that it has read.
The exit code is 0 if the configuration is valid and 2 if it is invalid.`
}

// configSummary is the result of a check. Its fields are strings because scripts may decode it as a map of strings.
type configSummary struct {
	Addr      string `json:"addr"`
	Data      string `json:"data"`
	File      string `json:"file,omitempty"`
	Variables string `json:"variables,omitempty"`
}

func (c configCheckCmd) Run(w cli.World, p cli.Printer) error {
	cfg, err := c.ProvideConfig(w)
	if err != nil {
		return err
	}
	data, err := filepath.Abs(cfg.Data)
	if err != nil {
		return err
	}
	if cfg.Delivery.MaxConcurrentWebhooks == 100 { // the example file of 1.7 and earlier has this line
		w.Warn("delivery.maxConcurrentWebhooks is 100, so slow vendors can delay all others; remove the setting to allow up to 4,000 calls")
	}
	s := configSummary{Addr: cfg.HTTP.Addr, Data: data, File: c.Config, Variables: strings.Join(variablesRead(w.Environ), ", ")}
	if _, err := os.Stat("wedsync.yaml"); err == nil && s.File == "" {
		s.File = "wedsync.yaml"
	}
	return p.Result(s, "valid: the node listens on %s and keeps its data in %s\nfile read: %s\nvariables read: %s",
		s.Addr, s.Data, cmp.Or(s.File, "none"), cmp.Or(s.Variables, "none"))
}

// variablesRead returns the variables that configure a node. It omits their values, which can be secrets.
func variablesRead(environ []string) (names []string) {
	keys := node.Variables()
	for _, variable := range slices.Sorted(slices.Values(environ)) {
		name, value, _ := strings.Cut(variable, "=")
		if value != "" && (keys[name] != "" || name == "WEDSYNC_CONFIG" || name == embedded.LibraryEnv) {
			names = append(names, name)
		}
	}
	return names
}

type configExampleCmd struct{}

func (configExampleCmd) Run(p cli.Printer) error {
	_, err := io.WriteString(p.Out, exampleConfig)
	return err
}
