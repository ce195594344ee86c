package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// kubeManifest has the fields that the tests check, for all kinds of resources.
type kubeManifest struct {
	Kind     string `yaml:"kind"`
	Metadata struct {
		Name string `yaml:"name"`
	} `yaml:"metadata"`
	Data map[string]string `yaml:"data"`
	Spec struct {
		Replicas    int       `yaml:"replicas"`
		ServiceName string    `yaml:"serviceName"`
		Management  string    `yaml:"podManagementPolicy"`
		Selector    yaml.Node `yaml:"selector"`
		ClusterIP   string    `yaml:"clusterIP"`
		NotReady    bool      `yaml:"publishNotReadyAddresses"`
		Unavailable int       `yaml:"maxUnavailable"`
		Ports       []struct {
			Port   string `yaml:"port"`
			Target string `yaml:"targetPort"`
		} `yaml:"ports"`
		Template struct {
			Metadata struct {
				Labels map[string]string `yaml:"labels"`
			} `yaml:"metadata"`
			Spec struct {
				Grace    int `yaml:"terminationGracePeriodSeconds"`
				Security struct {
					NonRoot bool   `yaml:"runAsNonRoot"`
					User    string `yaml:"runAsUser"`
				} `yaml:"securityContext"`
				Containers []container `yaml:"containers"`
			} `yaml:"spec"`
		} `yaml:"template"`
	} `yaml:"spec"`
}

type container struct {
	Args []string `yaml:"args"`
	Env  []struct {
		Name  string `yaml:"name"`
		Value string `yaml:"value"`
		From  struct {
			Field struct {
				Path string `yaml:"fieldPath"`
			} `yaml:"fieldRef"`
			Secret struct {
				Key string `yaml:"key"`
			} `yaml:"secretKeyRef"`
		} `yaml:"valueFrom"`
	} `yaml:"env"`
	Ports []struct {
		Name string `yaml:"name"`
		Port string `yaml:"containerPort"`
	} `yaml:"ports"`
	Startup   probe `yaml:"startupProbe"`
	Liveness  probe `yaml:"livenessProbe"`
	Readiness probe `yaml:"readinessProbe"`
	Lifecycle struct {
		PreStop struct {
			Sleep struct {
				Seconds int `yaml:"seconds"`
			} `yaml:"sleep"`
		} `yaml:"preStop"`
	} `yaml:"lifecycle"`
	Security struct {
		ReadOnly bool `yaml:"readOnlyRootFilesystem"`
	} `yaml:"securityContext"`
	Mounts []mount `yaml:"volumeMounts"`
}

type mount struct {
	Name string `yaml:"name"`
	Path string `yaml:"mountPath"`
}

type probe struct {
	Get struct {
		Path string `yaml:"path"`
		Port string `yaml:"port"`
	} `yaml:"httpGet"`
	Period   int `yaml:"periodSeconds"`
	Failures int `yaml:"failureThreshold"`
}

// manifests returns the Kubernetes resources by kind and name. "make generate" renders them from the Helm
// chart.
func manifests(t *testing.T) map[string]kubeManifest {
	t.Helper()
	all := map[string]kubeManifest{}
	for _, m := range documents[kubeManifest](t, "deploy/kubernetes/wedsync.yaml") {
		all[m.Kind+" "+m.Metadata.Name] = m
	}
	return all
}

// environOf returns the environment that Kubernetes would give the container in the named pod.
func environOf(t *testing.T, c container, pod string) map[string]string {
	t.Helper()
	fields := map[string]string{"metadata.name": pod, "status.podIP": "10.1.2.3"}
	secrets := map[string]string{
		"cluster-key": cluster.GenerateKey().Reveal(), "clickhouse-dsn": "clickhouse://user:password@clickhouse:9000/wedsync",
	}
	environ := map[string]string{}
	for _, e := range c.Env {
		value := e.Value
		for name, v := range environ {
			value = strings.ReplaceAll(value, "$("+name+")", v)
		}
		value += fields[e.From.Field.Path] + secrets[e.From.Secret.Key]
		if value == "" || strings.Contains(value, "$(") {
			t.Errorf("%s has no value: %q", e.Name, value)
		}
		environ[e.Name] = value
	}
	return environ
}

// checkPod checks that a workload's pod template matches the node's configuration.
func checkPod(t *testing.T, name string, m kubeManifest, cfg node.Config) {
	t.Helper()
	pod := m.Spec.Template.Spec
	c := pod.Containers[0]
	ports := map[string]string{}
	for _, p := range c.Ports {
		ports[p.Name] = p.Port
	}
	want := map[string]string{"http": portOf(t, cfg.HTTP.Addr), "gossip": portOf(t, cfg.Cluster.Bind), "gossip-udp": portOf(t, cfg.Cluster.Bind)}
	if slices.Contains(cfg.Cluster.Roles, "core") {
		for i, p := range []string{"log", "log-clients"} {
			gossip, err := strconv.Atoi(want["gossip"])
			if err != nil {
				t.Fatal(err)
			}
			want[p] = strconv.Itoa(gossip + i + 1)
		}
	}
	if fmt.Sprint(ports) != fmt.Sprint(want) {
		t.Errorf("%s has the ports %v, a node listens on %v", name, ports, want)
	}
	for p, path := range map[probe]string{c.Startup: "/healthz", c.Liveness: "/healthz", c.Readiness: "/readyz"} {
		if p.Get.Path != path || p.Get.Port != "http" {
			t.Errorf("%s is probed at %+v", name, p.Get)
		}
	}
	if patience := time.Duration(c.Startup.Period*c.Startup.Failures) * time.Second; patience < 5*time.Minute {
		t.Errorf("%s is given up %v after its start; it may wait for others", name, patience)
	}
	pause := c.Lifecycle.PreStop.Sleep.Seconds
	if pause == 0 {
		t.Errorf("%s stops while clients are still sent there", name)
	}
	stops(t, name, cfg, time.Duration(pod.Grace-pause)*time.Second)
	environ, user := image(t)
	written := slices.Contains(c.Mounts, mount{"data", environ["WEDSYNC_DATA"]})
	if !pod.Security.NonRoot || pod.Security.User != user || !c.Security.ReadOnly || !written {
		t.Errorf("%s runs as %s (the image's user is %s), root file system read only: %v, data mounted: %v", name, pod.Security.User, user, c.Security.ReadOnly, written)
	}
}

// selected reports whether a selector, of either form, selects pods with these labels.
func selected(t *testing.T, selector *yaml.Node, labels map[string]string) bool {
	t.Helper()
	var long struct {
		Match map[string]string `yaml:"matchLabels"`
	}
	if err := selector.Decode(&long); err != nil {
		t.Fatal(err)
	}
	if long.Match == nil {
		if err := selector.Decode(&long.Match); err != nil {
			t.Fatal(err)
		}
	}
	for name, value := range long.Match {
		if labels[name] != value {
			return false
		}
	}
	return len(long.Match) > 0
}

// The nodes in deploy/kubernetes have a valid configuration that matches the ports, paths, names and timeouts
// in their manifests.
func TestKubernetesNodes(t *testing.T) {
	t.Parallel()
	all := manifests(t)
	core, edge := all["StatefulSet wedsync-core"], all["Deployment wedsync-edge"]
	settings := filepath.Join(t.TempDir(), "wedsync.yaml")
	if err := os.WriteFile(settings, []byte(all["ConfigMap wedsync"].Data["wedsync.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	var join []string
	for i := range core.Spec.Replicas {
		join = append(join, fmt.Sprintf("%s-%d.%s:7946", core.Metadata.Name, i, core.Spec.ServiceName))
	}
	for name, w := range map[string]struct {
		kubeManifest
		roles    []string
		services []string
	}{
		"wedsync-core-0":              {core, []string{"core", "edge"}, []string{"Service wedsync-core", "PodDisruptionBudget wedsync-core"}},
		"wedsync-edge-7c9d6bb5-x2k4l": {edge, []string{"edge"}, []string{"Service wedsync", "PodDisruptionBudget wedsync-edge"}},
	} {
		c := w.Spec.Template.Spec.Containers[0]
		environ := environOf(t, c, name)
		if environ["WEDSYNC_CONFIG"] != "/etc/wedsync/wedsync.yaml" {
			t.Errorf("%s reads %s", name, environ["WEDSYNC_CONFIG"])
		}
		cfg := configured(t, name, settings, c.Args, environ)
		if cfg.Node.Name != name || !slices.Equal(cfg.Cluster.Join, join) || !slices.Equal(cfg.Cluster.Roles, w.roles) ||
			cfg.Cluster.Advertise != "[10.1.2.3]:7946" || cfg.ClickHouse.DSN == recording.Auto {
			t.Errorf("%s is configured as %+v, of %s; want it to join %v", name, cfg.Cluster, cfg.Node.Name, join)
		}
		checkPod(t, name, w.kubeManifest, cfg)
		labels := w.Spec.Template.Metadata.Labels
		for _, by := range append(w.services, w.Kind+" "+w.Metadata.Name) {
			m := all[by]
			if !selected(t, &m.Spec.Selector, labels) {
				t.Errorf("%s does not select the pods of %s", by, w.Metadata.Name)
			}
		}
	}
	inner := all["Service "+core.Spec.ServiceName].Spec
	if inner.ClusterIP != "None" || !inner.NotReady || core.Spec.Management != "Parallel" {
		t.Error("core nodes cannot find each other before they are ready, or start one after the other")
	}
	if all["PodDisruptionBudget wedsync-core"].Spec.Unavailable != 1 {
		t.Error("more than one core node may be taken away at once")
	}
	for _, p := range all["Service wedsync"].Spec.Ports {
		if p.Target != "http" {
			t.Errorf("clients come to port %s", p.Target)
		}
	}
}
