package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func accepted() (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusAccepted, Body: io.NopCloser(strings.NewReader(`{"id":"e1"}`))}, nil
}

func newClient(t *testing.T, cfg client.Config, send transport) *client.Client {
	t.Helper()
	cfg.URL, cfg.HTTP = "https://wedsync.example.com", &http.Client{Transport: send}
	c, err := client.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestEncodingErrorIsNotRetried(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newClient(t, client.Config{}, func(*http.Request) (*http.Response, error) { return accepted() })
		begun := time.Now()
		_, err := c.Publish(t.Context(), client.Event{Payload: map[string]float64{"price": math.NaN()}})
		if unsupported := new(json.UnsupportedValueError); !errors.As(err, &unsupported) || time.Since(begun) > 0 {
			t.Errorf("error %v after %v", err, time.Since(begun))
		}
	})
}

func TestSilentServerTimesOut(t *testing.T) {
	t.Parallel()
	for retryFor, want := range map[time.Duration]error{time.Second: context.DeadlineExceeded, time.Hour: nil} {
		synctest.Test(t, func(t *testing.T) {
			attempts := 0
			c := newClient(t, client.Config{RetryFor: retryFor}, func(r *http.Request) (*http.Response, error) {
				if attempts++; attempts > 1 {
					return accepted()
				}
				<-r.Context().Done()
				return nil, r.Context().Err()
			})
			if _, err := c.Publish(t.Context(), client.Event{}); !errors.Is(err, want) {
				t.Errorf("RetryFor %v: error %v, want %v", retryFor, err, want)
			}
		})
	}
}

func TestKeyIsTrimmedAndChecked(t *testing.T) {
	t.Parallel()
	var sent string
	c := newClient(t, client.Config{Key: "secret\r\n"}, func(r *http.Request) (*http.Response, error) {
		sent = r.Header.Get("Authorization")
		return accepted()
	})
	if _, err := c.Publish(t.Context(), client.Event{}); err != nil || sent != "Bearer secret" {
		t.Errorf("sent %q, error %v", sent, err)
	}
	if _, err := client.New(client.Config{URL: "https://wedsync.example.com", Key: "two\nlines"}); err == nil {
		t.Error("a key with two lines was accepted")
	}
}

func TestLifetimeWithoutUnitIsRejected(t *testing.T) {
	t.Parallel()
	for lifetime, valid := range map[time.Duration]bool{0: true, time.Second: true, -time.Hour: true, 3600: false} {
		if _, err := (client.Claims{User: "ana", Lifetime: lifetime}).Token("key"); (err == nil) != valid {
			t.Errorf("%v: error %v", lifetime, err)
		}
	}
}

// docs/build/api.md promises that a copy of the package builds in a module for Go 1.24 without requirements.
func TestCopyBuildsAlone(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, os.DirFS(".")), os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module app\n\ngo 1.24\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "go", "build", "-C", dir)
	cmd.Env = append(os.Environ(), "GOPROXY=off", "GOWORK=off")
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, output)
	}
}

func TestJavaScriptFailures(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Need(t, testkit.NodeJS)
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", filepath.Join("js", "failures.test.js"))
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, output)
	}
}

func TestRetryIsNotRefusedBecauseOfItsFirstAttempt(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		first        string // the code of a 503
		second, want int
	}{
		{"log_unavailable", 412, 503},
		{"log_unavailable", 404, 503},
		{"log_unavailable", 403, 403},
		{"shutting_down", 412, 412},
		{"shutting_down", 404, 404},
	} {
		synctest.Test(t, func(t *testing.T) {
			attempts := 0
			c := newClient(t, client.Config{}, func(*http.Request) (*http.Response, error) {
				attempts++
				if attempts > 1 {
					return &http.Response{StatusCode: test.second, Body: http.NoBody}, nil
				}
				body := strings.NewReader(`{"code":"` + test.first + `"}`)
				return &http.Response{StatusCode: http.StatusServiceUnavailable, Body: io.NopCloser(body)}, nil
			})
			err := c.DeleteWedding(t.Context(), "c1")
			if p := new(client.Problem); !errors.As(err, &p) || p.Status != test.want || attempts != 2 {
				t.Errorf("%+v: error %v after %d attempts", test, err, attempts)
			}
		})
	}
}
