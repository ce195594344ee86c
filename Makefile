# Run "make" to list the targets. Anything longer than a command is a script in loadtest/scripts.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
.SILENT:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --no-print-directory

# Builds and tests use the same compiler flags, so that they share Go's build cache. The compiler is faster
# without debug information, and with GOGC=400, which costs a few hundred MB. The generated pages compile in half the
# time without inlining.
PAGES  := edge/admin/... edge/portal
FASTER := -trimpath -gcflags=all=-dwarf=false '-toolexec=env GOGC=400' \
	$(foreach p,$(PAGES),'-gcflags=github.com/wedsync/wedsync/$(p)=-dwarf=false -l')
export GOFLAGS := $(strip $(subst $(FASTER),,$(GOFLAGS)) $(FASTER))
export CGO_ENABLED ?= 0

# The latest release, which loadtest/upgrade and "make compare" build.
RELEASED := efdd5517

BIN     := bin/wedsync
TOOLS   := $(CURDIR)/.tools
PROFILE := deploy/package/cpu.pprof
SCRIPTS := loadtest/scripts
INSTALL := $(SCRIPTS)/install.sh

# A target that sets OPTIONAL continues if a part other than Go cannot be installed.
OPTIONAL :=
OR_CONTINUE = $(if $(OPTIONAL),|| echo 'make: continuing without that part' >&2)

# Programs that are slow to build are kept outside the clone. Each path names the program's version and that of Go, so changing
# either builds it again.
KEPT       := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/wedsync/$(shell go env GOVERSION 2>/dev/null)
PREVIOUS   := $(KEPT)/wedsync@$(RELEASED)
GOFUMPT    := $(KEPT)/gofumpt@v0.12.0
GOLANGCI   := $(KEPT)/golangci-lint@v2.16.0
GORELEASER := $(KEPT)/goreleaser@v2.17.0
GOVULN     := $(KEPT)/govulncheck@v1.11.0
HELM       := $(KEPT)/helm@v4.3.3
OAPI       := $(KEPT)/oapi-codegen@v2.9.0
OPENAPI_TS := $(KEPT)/openapi-typescript@7.13.0
REGCTL     := $(KEPT)/regctl@v0.12.1
TEMPL      := $(KEPT)/templ@$(lastword $(shell grep 'github.com/a-h/templ ' go.mod))
TYPESCRIPT := $(KEPT)/typescript@7.1.2
TSC        := $(TYPESCRIPT)/node_modules/.bin/tsc

# PKG and RUN select packages and tests. TESTFLAGS passes other flags to "go test".
export PKG RUN TESTFLAGS
PACKAGES := $(or $(PKG),./...)
FUZZTIME ?= 20000x
BENCH    ?= .
COVERMIN ?= 90

# A complete run of package-test lists here the tests that it leaves to node-test.
export LEFT := bin/left-to-verify

SHORT_CHAOS := -seed 1 -lenient -pace 150ms -faults 'kill leader,kill owner,pause owner,cut off one,drain one,join,power cut'

# Servers for the tests are unpacked here rather than installed, because Debian would start them, some on a public address.
export WEDSYNC_TEST_POSTGRES := $(TOOLS)/postgres
export PATH := $(PATH):$(TOOLS)/proxies/usr/sbin:$(TOOLS)/proxies/usr/bin:$(TOOLS)/prometheus/usr/bin

.PHONY: help
help:
	$(SCRIPTS)/help.sh

## Build and run
.PHONY: build ready demo demo-cluster example run

build: deps-go ## Build bin/wedsync
	CGO_ENABLED=0 $(SCRIPTS)/build.sh $(BIN) ./cmd/wedsync

demo run: OPTIONAL := yes

ready:
	$(MAKE) --jobs build deps-clickhouse OPTIONAL=$(OPTIONAL)

demo: ready ## Run the five wedding scenes through a real node and count what arrived
	exec $(BIN) demo $(ARGS)

demo-cluster: ready ## Run four nodes and kill the log's leader during a change (ARGS=--serve keeps them up)
	exec $(BIN) demo --cluster $(ARGS)

example: build deps-example ## Run the example product, with its own PostgreSQL, node and mail server (see docs/build/database.md)
	$(SCRIPTS)/unpack-server.sh postgres $(WEDSYNC_TEST_POSTGRES)
	go build -o $(TOOLS)/example ./loadtest/example
	exec $(TOOLS)/example -binary $(BIN)

run: ready ## Run a node on 127.0.0.1:8080 with its data in ./data
	exec $(BIN) serve --sign-in $(ARGS)

## Test tiers (CI runs lint, test and verify)
.PHONY: check lint test verify release-check

check: deps-go ## Run the short tests of the edited packages and those that import them
	$(SCRIPTS)/test.sh $@

lint: ## Run the linter and the type checkers, and check the generated code and the promised Go names
	$(SCRIPTS)/steps.sh lint-go lint-js lint-manual

test: ## Test every package, and one scene each with a node, three nodes, ClickHouse, PostgreSQL, mail, an SDK and a browser
	$(SCRIPTS)/steps.sh package-test

# The steps that wait come first, so that the race detector's build has finished when it is needed.
verify: deps deps-slow deps-race ## Run the variants and the other tests of whole nodes, and the cluster, crash, browser, race, upgrade and short chaos tests
	$(SCRIPTS)/steps.sh --beside '$(BESIDE) compile-race' slow-test upgrade short-chaos node-test race race-nodes

release-check: ## Run what a release needs beyond CI: packages, mutants, fuzzing, all race tests, other dates, coverage
	$(SCRIPTS)/steps.sh lint-deploy vulnerabilities install-test kubernetes-test simulate-bugs fuzz race-all shifted-clock cover

## Steps of the tiers
.PHONY: lint-go lint-js lint-manual compile-tests compile-race package-test node-test slow-test race race-nodes upgrade short-chaos
.PHONY: lint-deploy vulnerabilities install-test kubernetes-test simulate-bugs fuzz race-all shifted-clock cover

lint-go: deps-go $(GOLANGCI) $(TEMPL) $(OAPI) $(OPENAPI_TS) ## Run golangci-lint, which includes go vet, and look for conflict markers
	! git grep -nE '^(<<<<<<<|>>>>>>>) '
	$(SCRIPTS)/generate.sh current $(TEMPL) $(OAPI) $(OPENAPI_TS)/node_modules/.bin/openapi-typescript
	GOGC=400 GOMEMLIMIT=6GiB $(GOLANGCI) run $(PACKAGES)

lint-js: $(TYPESCRIPT) deps-example ## Check the types of the JavaScript client, the editor and the example
	$(TSC) -p edge/client/js --typeRoots $(TYPESCRIPT)/node_modules/@types
	$(TSC) -p edge/admin/static/editor
	$(TSC) -p docs/example
	$(TSC) --strict --noEmit --lib es5 edge/eventtypes/testdata/usage.ts

lint-manual: deps-go ## Compile the Go code of the latest release's manual
	go build ./loadtest/testdata/manual/...

package-test: ## Run the ordinary tests of every package; unless CI is set, skip and list those that lack a part
	$(MAKE) --jobs compile-tests deps OPTIONAL=$(if $(CI),,yes)
	$(SCRIPTS)/test.sh $@

# These compile what package-test and the race detector need, while other steps wait.
compile-tests: build
compile-tests compile-race:
	$(SCRIPTS)/test.sh $@

$(LEFT): $(wildcard $(shell git ls-files --cached --others --exclude-standard '*.go' 2>/dev/null))
	$(MAKE) package-test TESTFLAGS=

node-test: $(if $(PKG)$(RUN),,$(LEFT)) ## Run the variants and the tests of whole nodes, which package-test leaves out
slow-test: deps-slow ## Run the tests whose names begin with TestCluster, TestCrash or TestLong
race: deps-race ## Run the concurrent packages' short tests with the race detector
race-nodes: deps-race ## Run a whole node and a cluster with the race detector
race-all: deps-race deps-slow ## Run all tests with the race detector
upgrade: export WEDSYNC_TEST_RELEASED := $(PREVIOUS)
upgrade: $(PREVIOUS) ## Upgrade from the latest release, and open the archived data of every release
node-test slow-test race race-nodes race-all upgrade: build deps
	$(SCRIPTS)/test.sh $@

short-chaos: build deps-net deps-clickhouse ## Inject seven faults into a cluster
	go run ./loadtest/chaos -binary $(BIN) $(SHORT_CHAOS)

lint-deploy: generate-manifests ## Check the Helm chart and the manifests
	$(SCRIPTS)/generate.sh unchanged deploy/kubernetes
	$(HELM) lint --strict --quiet deploy/chart
	$(HELM) lint --strict --quiet deploy/chart --set core.replicas=1
	$(HELM) lint --strict --quiet deploy/chart --set core.replicas=5,worker.replicas=2
	$(HELM) lint --strict --quiet deploy/chart --set worker.replicas=2,nats.url=tls://nats:4222,nats.tlsSecret=tls,nats.credentialsSecret=creds

vulnerabilities: $(GOVULN) ## Look for known vulnerabilities in the dependencies
	$(SCRIPTS)/vulnerabilities.sh $(GOVULN) $(PACKAGES)

install-test: $(HELM) $(PREVIOUS) ## Build the packages, and install them in a container
	$(INSTALL) packages systemd-nspawn systemd-container rpm
	$(MAKE) release DIST=bin/release PLATFORMS=linux/$$(go env GOHOSTARCH)
	HELM=$(HELM) deploy/package/chart.sh bin/release
	deploy/package/test.sh bin/release $(PREVIOUS)

kubernetes-test: $(HELM) ## Apply the chart to a Kubernetes API server
	$(INSTALL) kubernetes $(TOOLS)/kubernetes
	PATH=$(TOOLS)/kubernetes/bin:$$PATH HELM=$(HELM) deploy/package/kubernetes.sh

simulate-bugs: deps-go ## Put known bugs into the delivery core and the weddings' rules, and check that a seed finds each
	go test -count=1 -timeout=30m -v -run 'FindsMutations$$' ./actors/tree/simulation ./actors/wedding/internal/model

fuzz: deps-go ## Run every fuzz target for FUZZTIME, which is a number of inputs or a duration
	$(SCRIPTS)/fuzz.sh $(FUZZTIME) $(PACKAGES)

shifted-clock: deps deps-slow deps-race ## Run all tests at five other dates and hours (MOMENTS=far-future,dst-end; see docs/develop/testing.md)
	$(SCRIPTS)/shifted-clock.sh $(RELEASED)

cover: deps deps-slow ## Run all tests and print the statement coverage; fails below COVERMIN
	$(SCRIPTS)/cover.sh $(COVERMIN) $(SHORT_CHAOS)

## Measure and explore
.PHONY: compare compare-optimized profile bench bench-bystander bench-edge microbench chaos season simulate simulate-people

compare: build $(PREVIOUS) ## Compare the speed with the latest release's (ARGS="-cases patch,couple")
	exec go run ./loadtest/bench -binary $(BIN) -before $(PREVIOUS) -only compare $(ARGS)

compare-optimized: deps-go $(PREVIOUS) ## Like compare, with the tree optimized as in a release; this compiles every package again
	GOFLAGS='-trimpath -pgo=$(PROFILE)' $(SCRIPTS)/build.sh $(BIN)-optimized ./cmd/wedsync
	exec go run ./loadtest/bench -binary $(BIN)-optimized -before $(PREVIOUS) -only compare $(ARGS)

profile: build ## Renew the CPU profile with which releases are optimized
	exec go run ./loadtest/bench -binary $(BIN) -only profile -profile $(PROFILE)

bench: build deps-js deps-browser ## Measure a node against its targets and print a table (ARGS="-only latency")
	exec go run ./loadtest/bench -binary $(BIN) $(ARGS)

bench-bystander: $(if $(WEDSYNC_BINARY),deps-go,build) ## Measure an uninvolved supplier's waits during each disturbance (RUN=Cluster/slow selects rows)
	go test -count=1 -timeout=0 -parallel=1 -v -run '$(RUN)' ./loadtest/bystander -full

bench-edge: build ## Measure fan-out to between 1,000 and 10,000 WebSocket clients
	exec go run ./loadtest/bench -binary $(BIN) -only edge-few,edge-many,edge-rooms,edge-crowd,edge-room,edge-steady,edge-storm $(ARGS)

microbench: deps-go ## Run the Go benchmarks of the packages (BENCH=regexp, PKG=./package)
	go test -run '^$$' -bench '$(BENCH)' -benchmem -timeout=30m $(PACKAGES) | grep -v 'no test files'

chaos: build deps-net deps-clickhouse ## Inject faults into a three-node cluster and check the deliveries (ARGS='-faults "kill leader"'; see docs/develop/testing.md)
	exec go run ./loadtest/chaos -binary $(BIN) -round-trip 2ms -sync-delay 3ms $(ARGS)

season: deps-go deps-clickhouse ## Play random weeks of planning against a real node (ARGS='-features quiet -from 17 -seeds 1' replays one)
	go test -count=1 -timeout=0 -v -run '^TestSeason$$' ./loadtest/season -seeds 20 $(ARGS)

simulate: deps-go ## Run the deterministic simulation (ARGS='-for 10m', or '-seed 17' to replay a seed; see docs/develop/testing.md)
	exec go run ./actors/tree/simulation/simulate $(ARGS)

simulate-people: deps-go ## Run 100,000 seeds of the model of people and their answers (ARGS='-from 17 -seeds 1' replays one)
	go test -count=1 -timeout=0 -run '^TestModel$$' ./actors/wedding/internal/model -seeds 100000 $(ARGS)

## Generate and release
.PHONY: generate generate-pages generate-clients generate-manifests fmt release sign clean

generate: generate-pages generate-clients generate-manifests ## Regenerate the pages' Go code, the clients, the Kustomize manifests, docs/reference and the frozen OpenAPI document
	go test ./cmd/wedsync -run TestReference -update
	go test ./edge/api -run TestDocumentIsUnchanged -update

generate-pages: $(TEMPL)
	$(SCRIPTS)/generate.sh pages $(TEMPL)

generate-clients: deps-go $(OAPI) $(OPENAPI_TS) ## Regenerate the Go and JavaScript clients from the OpenAPI document
	$(SCRIPTS)/generate.sh clients $(OAPI) $(OPENAPI_TS)/node_modules/.bin/openapi-typescript

generate-manifests: $(HELM)
	$(HELM) template wedsync deploy/chart >deploy/kubernetes/wedsync.yaml

fmt: $(GOFUMPT) ## Format the Go code
	$(GOFUMPT) -l -w $$(git ls-files '*.go' ':!*_templ.go' ':!*_gen.go')

release: deps-go $(GORELEASER) $(REGCTL) ## Build a release's archives, packages, image and checksums in dist
	GORELEASER=$(GORELEASER) REGCTL=$(REGCTL) deploy/package/release.sh

sign: ## Sign the checksums of the release in dist with an SSH key (KEY=~/.ssh/id_ed25519)
	rm -f dist/SHA256SUMS.sig
	ssh-keygen -Y sign -n file -f $(or $(KEY),$(error name the signing key: make sign KEY=~/.ssh/id_ed25519)) dist/SHA256SUMS

clean: ## Remove built files and installed parts (not ./data, nor the programs in ~/.cache/wedsync)
	rm -rf bin dist coverage $(TOOLS) loadtest/js/node_modules docs/example/node_modules
	find . \( -path ./.git -o -path ./data \) -prune -o -type f \( -name '*.test' -o -name '*.prof' \) -exec rm -f {} +

## Dependencies
.PHONY: deps deps-go deps-js deps-example deps-clickhouse deps-browser deps-servers deps-slow deps-net deps-race

deps: deps-go deps-js deps-example deps-servers ## Install what "make test" needs: Go modules, npm packages, Chromium, PostgreSQL, Dovecot, Radicale, tinyproxy

deps-go: $(TOOLS)/modules.stamp
deps-js: loadtest/js/node_modules/.installed
deps-example: docs/example/node_modules/.installed

# ClickHouse is a server binary if there is one, and otherwise the engine from npm.
deps-clickhouse: $(if $(shell command -v clickhouse),,deps-js)

deps-browser:
	$(INSTALL) browser $(OR_CONTINUE)

# This waits for the browser because only one apt-get can run at a time.
deps-servers: deps-browser
	$(SCRIPTS)/unpack-server.sh postgres $(WEDSYNC_TEST_POSTGRES) $(OR_CONTINUE)
	$(SCRIPTS)/unpack-server.sh dovecot $(TOOLS)/dovecot $(OR_CONTINUE)
	$(SCRIPTS)/unpack-server.sh radicale $(TOOLS)/radicale $(OR_CONTINUE)
	$(SCRIPTS)/unpack-server.sh tinyproxy $(TOOLS)/tinyproxy $(OR_CONTINUE)

# Tests try the configurations in docs/operate/install.md with nginx and Caddy, and the alert rules with Prometheus.
deps-slow: deps-net
	$(INSTALL) unpacked $(TOOLS)/proxies nginx caddy
	$(INSTALL) unpacked $(TOOLS)/prometheus prometheus

deps-net:
	$(INSTALL) packages /usr/sbin/nft nftables iproute2 e2fsprogs

deps-race:
	$(INSTALL) packages cc gcc libc6-dev

$(TOOLS)/modules.stamp: go.mod go.sum
	$(INSTALL) go_modules
	mkdir -p $(@D)
	touch $@

%/node_modules/.installed: %/package-lock.json
	$(INSTALL) npm_modules $* $(OR_CONTINUE)

$(PREVIOUS):
	$(INSTALL) release $@ $(RELEASED)
$(KEPT)/gofumpt@%:
	$(INSTALL) go_tool $@ mvdan.cc/gofumpt@$*
$(KEPT)/golangci-lint@%:
	$(INSTALL) go_tool $@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$*
$(KEPT)/goreleaser@%:
	$(INSTALL) go_tool $@ github.com/goreleaser/goreleaser/v2@$*
$(KEPT)/govulncheck@%:
	$(INSTALL) go_tool $@ golang.org/x/vuln/cmd/govulncheck@$*
$(KEPT)/helm@%:
	$(INSTALL) go_tool $@ helm.sh/helm/v4/cmd/helm@$*
$(KEPT)/oapi-codegen@%:
	$(INSTALL) go_tool $@ github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@$*
$(KEPT)/regctl@%:
	$(INSTALL) go_tool $@ github.com/regclient/regclient/cmd/regctl@$*
$(KEPT)/templ@%:
	$(INSTALL) go_tool $@ github.com/a-h/templ/cmd/templ@$*
# openapi-typescript calls the compiler API of TypeScript 5, so it has its own copy.
$(KEPT)/openapi-typescript@%:
	$(INSTALL) npm_tool $@ openapi-typescript@$* typescript@5.9.3
$(KEPT)/typescript@%:
	$(INSTALL) npm_tool $@ typescript@$* @types/node@26.6.13
