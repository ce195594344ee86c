package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// mostPlaces bounds the namespaces of a run, so that each has a one-digit number.
const mostPlaces = 9

// network is this run's private bridge, with one namespace for each node.
type network struct {
	id     string // the run's process id, hexadecimal
	subnet int    // 10.77.<subnet>.0/24
}

// checkNetworkSupport fails if this process cannot create the network.
func checkNetworkSupport() {
	if os.Geteuid() != 0 {
		must.Failf("network namespaces need root; run chaos as root, or in a container that may create them")
	}
	for _, tool := range []string{"ip", "nft"} {
		if _, err := exec.LookPath(tool); err != nil {
			must.Failf("%s is missing; install the packages iproute2 and nftables", tool)
		}
	}
}

// newNetwork chooses names and a subnet that no other run uses.
func newNetwork() *network {
	const subnets = 250
	n := &network{id: fmt.Sprintf("%x", os.Getpid())}
	taken := must.Get(net.InterfaceAddrs())
	for i := range subnets {
		n.subnet = 1 + (os.Getpid()+i)%subnets
		if !slices.ContainsFunc(taken, func(a net.Addr) bool { return a.String() == n.host()+"/24" }) {
			break
		}
	}
	return n
}

func ip(ctx context.Context, format string, args ...any) {
	if err := command(ctx, "ip", strings.Fields(fmt.Sprintf(format, args...))...); err != nil {
		must.Failf("creating the network: %w; are network namespaces permitted here?", err)
	}
}

// create creates the bridge and the given number of namespaces.
func (n *network) create(ctx context.Context, places int) {
	ip(ctx, "link add %s up type bridge", n.bridge())
	ip(ctx, "addr add %s/24 dev %s", n.host(), n.bridge())
	for i := range places {
		ns, inner := n.namespace(i), fmt.Sprintf("ws%sp%d", n.id, i)
		ip(ctx, "netns add %s", ns)
		ip(ctx, "link add ws%sv%d up master %s type veth peer name %s netns %s", n.id, i, n.bridge(), inner, ns)
		ip(ctx, "-n %s addr add %s/24 dev %s", ns, n.addr(i), inner)
		ip(ctx, "-n %s link set %s up", ns, inner)
		ip(ctx, "-n %s link set lo up", ns)
	}
}

func (n *network) bridge() string         { return "ws" + n.id + "br" }
func (n *network) namespace(i int) string { return fmt.Sprintf("ws%sn%d", n.id, i+1) }
func (n *network) host() string           { return fmt.Sprintf("10.77.%d.1", n.subnet) }
func (n *network) addr(i int) string      { return fmt.Sprintf("10.77.%d.%d", n.subnet, 11+i) }

// vendors returns the range of the addresses that nameServer gives to vendors.
func (n *network) vendors() string { return fmt.Sprintf("10.77.%d.128/26", n.subnet) }

// etc returns the directory whose files replace the files in /etc in a namespace; see ip-netns(8).
func (n *network) etc(i int) string { return "/etc/netns/" + n.namespace(i) }

// remove deletes the network, ignoring parts that do not exist.
func (n *network) remove() {
	ctx := context.Background()
	for i := range mostPlaces {
		_ = os.RemoveAll(n.etc(i))
		_ = command(ctx, "ip", "netns", "del", n.namespace(i))
		_ = command(ctx, "ip", "link", "del", fmt.Sprintf("ws%sv%d", n.id, i))
	}
	_ = command(ctx, "ip", "link", "del", n.bridge())
}

var (
	// ours matches the names that network gives to namespaces, bridges and veth devices.
	ours = regexp.MustCompile(`\bws([0-9a-f]+)(?:n\d|br|v\d|p\d)\b`)
	// images matches the disk images in a run's directory.
	images = regexp.MustCompile(`wedsync-chaos-([0-9a-f]+)-\d+/n\d+\.img$`)
)

// sweep removes the networks and disks that killed runs have left behind. Their nodes died with them.
func sweep(ctx context.Context) {
	var list []byte
	for _, args := range [][]string{{"netns", "list"}, {"-o", "link", "show"}} {
		out, err := exec.CommandContext(ctx, "ip", args...).Output()
		if err != nil {
			must.Failf("listing leftovers of earlier runs: ip %s: %w", strings.Join(args, " "), err)
		}
		list = append(list, out...)
	}
	swept := map[string]bool{}
	for _, found := range ours.FindAllStringSubmatch(string(list), -1) {
		if id := found[1]; !swept[id] && gone(id) {
			swept[id] = true
			(&network{id: id}).remove()
		}
	}
	left := must.Get(filepath.Glob(filepath.Join(os.TempDir(), "wedsync-chaos-*", "n*.img")))
	for _, image := range left {
		if found := images.FindStringSubmatch(image); len(found) > 1 && gone(found[1]) {
			dir := strings.TrimSuffix(image, ".img")
			(&disk{dir: dir}).remove()
		}
	}
}

// gone reports whether the process with the given hexadecimal ID has exited.
func gone(id string) bool {
	pid, err := strconv.ParseInt(id, 16, 32)
	return err == nil && errors.Is(syscall.Kill(int(pid), 0), syscall.ESRCH)
}

// filter replaces the nftables input and output rules of places. With no rules, nothing is dropped.
func (n *network) filter(places []int, input, output []string) {
	n.nft(places, "inet chaos", chain("filter", "input", 0, input)+chain("filter", "output", 0, output))
}

// redirect replaces the rules that rewrite the destinations of new connections. With no rules, none is rewritten.
func (n *network) redirect(places []int, rules []string) {
	n.nft(places, "ip chaosnat", chain("nat", "output", -100, rules))
}

func chain(kind, hook string, priority int, rules []string) string {
	if len(rules) == 0 {
		return ""
	}
	return fmt.Sprintf("chain %s { type %s hook %[1]s priority %[3]d;\n%s\n}\n", hook, kind, priority, strings.Join(rules, "\n"))
}

// nft replaces a table. It cannot be cancelled, because it also repairs faults.
func (n *network) nft(places []int, table, chains string) {
	for _, i := range places {
		cmd := exec.CommandContext(context.Background(), "ip", "netns", "exec", n.namespace(i), "nft", "-f", "-")
		cmd.Stdin = strings.NewReader(fmt.Sprintf("table %s\ndelete table %[1]s\ntable %[1]s {\n%s}\n", table, chains))
		if out, err := cmd.CombinedOutput(); err != nil {
			must.Failf("nft: %w: %s", err, out)
		}
	}
}

func command(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}
