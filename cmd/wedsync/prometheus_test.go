package main

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// prometheusServer is a real Prometheus that scrapes one node and evaluates the deployed rules.
type prometheusServer struct {
	t   *testing.T
	url string
}

// startPrometheus returns once the node has been scraped, so that Prometheus sees every counter rise from zero.
func startPrometheus(t *testing.T, nodeURL string) prometheusServer {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{"prometheus.yml": fmt.Sprintf(`
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [alerts.yml, slo.yml]
scrape_configs: [{job_name: wedsync, static_configs: [{targets: [%q]}]}]`, strings.TrimPrefix(nodeURL, "http://"))}
	for _, name := range []string{"alerts.yml", "slo.yml"} {
		rules, err := os.ReadFile(filepath.Join("..", "..", "deploy", "compose", name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = strings.ReplaceAll(string(rules), "interval: 15s", "interval: 1s")
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:0")
	cmd.Dir, cmd.Stderr = dir, log
	t.Cleanup(func() { _, _ = cmd.Wait(), log.Close() }) // the test's context has already stopped it
	if err := cmd.Start(); err != nil {
		t.Fatalf(`%v; run this test with "make slow-test", which downloads Prometheus`, err)
	}
	listening := regexp.MustCompile(`msg="Listening on" address=(\S+)\n`)
	text := testkit.Eventually(t, "Prometheus to start", func() (string, bool) {
		text, _ := os.ReadFile(log.Name())
		return string(text), listening.Match(text) && strings.Contains(string(text), "Server is ready")
	})
	p := prometheusServer{t, "http://" + listening.FindStringSubmatch(text)[1]}
	testkit.EventuallyEqual(t, "the first scrape", "[1]", func() string { return fmt.Sprint(p.query("up")) })
	return p
}

// query returns the current value of each series of an expression.
func (p prometheusServer) query(expr string) (values []float64) {
	p.t.Helper()
	_, text := get(p.t, p.url+"/api/v1/query?query="+url.QueryEscape(strings.ReplaceAll(expr, "$__rate_interval", "1m")))
	var response struct {
		Status string
		Data   struct{ Result []struct{ Value [2]any } }
	}
	if err := json.Unmarshal([]byte(text), &response); err != nil || response.Status != "success" {
		p.t.Fatalf("%s: %s, %v", expr, text, err)
	}
	for _, series := range response.Data.Result {
		value, err := strconv.ParseFloat(fmt.Sprint(series.Value[1]), 64)
		if err != nil {
			p.t.Fatalf("%s: %v", expr, err)
		}
		values = append(values, value)
	}
	return values
}
