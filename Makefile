# Run "make" to list the targets. A recipe stops at its first failure.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.ONESHELL:
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --no-print-directory

# Builds and tests use the same compiler flags, so that they share Go's build cache.
# GOGC=400 makes the compiler about 20 % faster and costs a few hundred MB. Tests need no debug information.
export CGO_ENABLED ?= 0
export GOFLAGS := $(strip $(GOFLAGS) -trimpath -gcflags=all=-dwarf=false '-toolexec=env GOGC=400')

APIDIFF    := v0.0.0-20260908205506-85c1c2202aba
GOLANGCI   := v2.15.0
GOFUMPT    := v0.12.0
GOVULN     := v1.9.0
OAPI       := v2.9.0
OPENAPI_TS := 7.13.0
HELM       := v4.3.2
GORELEASER := v2.17.0
REGCTL     := v0.12.0
TYPESCRIPT := 5.9.3
NODE_TYPES := 20.19.0
TEMPL       = $(shell go list -m -f '{{.Version}}' github.com/a-h/templ)

TOOLS := $(CURDIR)/.tools
JS    := loadtest/js
BIN   := bin/wedsync
COVER := coverage

FUZZTIME ?= 20s
BENCH    ?= .
COVERMIN ?= 90
# PKG and RUN select packages and tests. TESTFLAGS passes other flags to "go test".
PKG       ?= ./...
RUN       ?=
TESTFLAGS ?=
ARGS      ?=

# The latest release. The exported Go API must stay compatible with it.
RELEASED := 84fabde1

# The faults that "make verify" injects, in about two minutes.
CHAOS := kill leader,kill owner,pause owner,cut off one,drain one,join,power cut

# The demo and the tests need a real ClickHouse: a server binary if there is one, otherwise the engine from npm.
HAVE_CLICKHOUSE := $(shell command -v clickhouse 2>/dev/null)
CHROMIUM        := $(or $(shell command -v chromium-headless-shell),/usr/bin/chromium-headless-shell)
NFT             := /usr/sbin/nft
NSPAWN          := /usr/bin/systemd-nspawn

# nginx and Caddy are unpacked here if they are not installed. Tests try the configurations in docs/deploy.md with them.
PROXIES := $(TOOLS)/proxies
# So is Prometheus, which evaluates the alert rules and the dashboard's queries in a test.
PROMETHEUS := $(TOOLS)/prometheus
# So are PostgreSQL and PgBouncer, for the tests of the outbox.
export WEDSYNC_TEST_POSTGRES := $(TOOLS)/postgres
export PATH := $(PATH):$(PROXIES)/usr/sbin:$(PROXIES)/usr/bin:$(PROMETHEUS)/usr/bin

.PHONY: help
help: ## Show this list
	@echo 'Usage: make TARGET'
	echo
	awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	echo
	echo 'Settings: PKG=./some/package  RUN=TestName  TESTFLAGS=-count=5  FUZZTIME=20s  BENCH=regexp  COVERMIN=90'
	echo '          ARGS="flags for run, demo, demo-cluster, bench, chaos and season"'

# ---- dependencies -----------------------------------------------------------------------------

.PHONY: needs deps deps-go deps-js deps-example deps-browser deps-net deps-clickhouse deps-postgres deps-dovecot deps-proxies deps-prometheus
deps: needs deps-go deps-js deps-example deps-browser deps-postgres deps-dovecot ## Install the dependencies of the build and the tests: Go modules, npm packages, Chromium, PostgreSQL, Dovecot

# Lists every missing tool that make cannot install.
needs:
	@missing=()
	command -v go >/dev/null || missing+=('go (https://go.dev/dl; go.mod says which version)')
	command -v npm >/dev/null || missing+=('npm 10 or newer, with Node.js 20 or newer')
	test -x $(CHROMIUM) || command -v chromium >/dev/null || { [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; } || missing+=('Chromium (apt-get install chromium-headless-shell)')
	[ $${#missing[@]} = 0 ] || { printf 'make: missing: %s\n' "$${missing[@]}" >&2; exit 1; }

deps-go: $(TOOLS)/modules.stamp
deps-js: $(JS)/node_modules/.installed
deps-example: docs/example/node_modules/.installed
deps-browser: $(CHROMIUM)
deps-net: $(NFT)
ifeq ($(HAVE_CLICKHOUSE),)
deps-clickhouse: deps-js
else
deps-clickhouse:
endif

$(TOOLS)/modules.stamp: go.mod go.sum
	@command -v go >/dev/null || { echo 'make: the go command is missing; install Go (go.mod says which version)' >&2; exit 1; }
	go mod download || { echo 'make: could not download the Go modules; is the module proxy reachable (go env GOPROXY)?' >&2; exit 1; }
	mkdir -p $(@D)
	touch $@

%/node_modules/.installed: %/package-lock.json
	@command -v npm >/dev/null || { echo 'make: npm is missing; install Node.js 20 or newer with npm 10 or newer, or, for the demo alone, a clickhouse binary' >&2; exit 1; }
	npm --prefix $* ci --no-audit --no-fund --loglevel=error ||
		{ echo 'make: could not install the npm packages; is the npm registry reachable (npm ping)?' >&2; exit 1; }
	touch $@

# The headless shell needs a third of the CPU time of the full browser, which works too.
$(CHROMIUM):
	@if [ "$$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
		command -v chromium >/dev/null && exit
		echo 'make: Chromium is missing and can be installed only by root on Debian; run: apt-get install chromium-headless-shell' >&2; exit 1
	fi
	echo 'The browser tests need $@: installing the package chromium-headless-shell'
	apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends chromium-headless-shell >/dev/null ||
		command -v chromium >/dev/null || { echo 'make: apt-get could not install chromium-headless-shell' >&2; exit 1; }

# The servers are unpacked rather than installed, because Debian would start them, some on a public address.
# Each target depends on the previous one because only one apt-get can run at a time.
deps-postgres: deps-browser
	@loadtest/unpack-server.sh postgres $(WEDSYNC_TEST_POSTGRES)

deps-dovecot: deps-postgres
	@loadtest/unpack-server.sh dovecot $(TOOLS)/dovecot

deps-proxies: deps-dovecot
	@$(call unpack,nginx caddy,$(PROXIES))

deps-prometheus: deps-proxies
	@$(call unpack,prometheus,$(PROMETHEUS))

# unpack downloads the Debian packages $(1) and unpacks them in $(2), unless programs with their names are on the PATH.
define unpack
for program in $(1); do
	command -v $$program >/dev/null && continue
	mkdir -p $(2)
	cd $(2)
	{ apt-get download -qq -o APT::Sandbox::User=root $$program || { apt-get update -qq && apt-get download -qq -o APT::Sandbox::User=root $$program; }; } &&
		dpkg-deb -x $${program}_*.deb . && rm $${program}_*.deb ||
		{ echo "make: $$program is missing and could not be downloaded; run: apt-get install $$program" >&2; exit 1; }
done
endef

$(NFT):
	@echo 'The network partition tests need $@: installing the packages nftables, iproute2 and e2fsprogs'
	if [ "$$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
		echo 'make: $@ is missing and can be installed only by root on Debian; run: apt-get install nftables iproute2 e2fsprogs' >&2; exit 1
	fi
	apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends nftables iproute2 e2fsprogs >/dev/null ||
		{ echo 'make: apt-get could not install nftables, iproute2 and e2fsprogs' >&2; exit 1; }
	test -x $@

$(NSPAWN):
	@echo 'The installation test needs $@: installing the packages systemd-container and rpm'
	apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends systemd-container rpm >/dev/null ||
		{ echo 'make: apt-get could not install systemd-container and rpm' >&2; exit 1; }

# ---- build and run ----------------------------------------------------------------------------

.PHONY: build demo demo-cluster example run
build: deps-go ## Build bin/wedsync
	@CGO_ENABLED=0 go build -trimpath -o $(BIN) ./cmd/wedsync

demo: build deps-clickhouse ## Run the four wedding scenes through a real node and count what arrived
	@exec $(BIN) demo $(ARGS)

demo-cluster: build deps-clickhouse ## Run four nodes and kill one during a change (ARGS=--serve keeps them up)
	@exec $(BIN) demo --cluster $(ARGS)

example: build deps-example ## Run the example product, with its own PostgreSQL, node and mail server (see docs/backend.md)
	@loadtest/unpack-server.sh postgres $(WEDSYNC_TEST_POSTGRES)
	go build -o $(TOOLS)/example ./loadtest/example
	exec $(TOOLS)/example -binary $(BIN)

run: build deps-clickhouse ## Run a node on 127.0.0.1:8080 with its data in ./data
	@exec $(BIN) serve --sign-in $(ARGS)

# ---- tests ------------------------------------------------------------------------------------

.PHONY: check test verify release-check race race-all slow-test upgrade released-test cover bench bench-edge chaos season simulate simulate-people simulate-bugs microbench fuzz

# Tests with these prefixes run in "make verify" instead of "make test". See loadtest/testkit.
SLOW_TESTS := ^Test(Cluster|Crash|Long)

# The packages that take longest. They start first, so that they do not finish alone.
LONGEST := analytics cmd/wedsync loadtest/e2e cluster/journal actors edge/ws

# The packages that "make verify" tests with the race detector.
CONCURRENT := ./actors ./actors/delivery ./actors/internal/exchange ./actors/internal/observer ./actors/internal/tree/... ./actors/registry \
	./analytics/alerts ./analytics/live ./analytics/recording ./cluster/... \
	./edge ./edge/access ./edge/api ./edge/audit ./edge/ingest ./edge/portal ./edge/webhook ./edge/ws

# packages returns PKG if it is set, and otherwise $(1). all lists every package except the upgrade tests.
packages = $(if $(filter ./...,$(PKG)),$(1),$(PKG))
all      = $(addprefix ./,$(LONGEST)) $$(go list ./... | grep -v '/loadtest/upgrade$$')

# selected returns the flag that selects the test RUN if it is set, and otherwise $(1).
selected = $(if $(RUN),-run '^$(RUN)$$',$(1))

# gotest runs "go test" with the arguments $(1) and reports the results. The linter runs vet. -w makes linking faster.
# End-to-end tests start the binary that WEDSYNC_BINARY names.
gotest = CGO_ENABLED=0 go build -o $(TOOLS)/testreport ./loadtest/internal/testreport; \
	WEDSYNC_BINARY=$(CURDIR)/$(BIN) go test -json -vet=off -ldflags=-w $(TESTFLAGS) $(1) | $(TOOLS)/testreport -target $@

# in-memory puts temporary files in memory if there is room, which makes syncs cheap. The path is fixed because it is
# part of the key of Go's test cache. "make verify" writes to the disk.
define in-memory
if [ -z "$${TMPDIR:-}" ] && [ "$$(df -Pk /dev/shm 2>/dev/null | awk 'END { print $$4 + 0 }')" -gt 4000000 ]; then
	mkdir -p -m 700 /dev/shm/wedsync-test-$$UID && [ -O /dev/shm/wedsync-test-$$UID ] && export TMPDIR=/dev/shm/wedsync-test-$$UID
fi
endef

# edited lists the packages with uncommitted changes, and the packages that import them directly. A file such as a catalog or a
# golden file counts for the nearest package above it. If no package has changed, or go.mod has, it lists all of them.
define edited
edited=$$({ git diff --name-only HEAD; git ls-files --others --exclude-standard; } | while read -r path; do
	[ "$$path" != go.mod ] || echo all
	while path=$$(dirname "$$path"); [ "$$path" != . ]; do
		! compgen -G "$$path/*.go" >/dev/null || { echo "$$(go list -m)/$$path"; break; }
	done
done | sort -u)
if [ -z "$$edited" ] || grep -qx all <<<"$$edited"; then
	edited=$$(echo $(all))
else
	edited=$$(go list -f '{{.ImportPath}} {{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}' ./... |
		awk -v edited="$$(echo $$edited)" 'BEGIN { split(edited, all); for (i in all) is[all[i]] } { for (i = 1; i <= NF; i++) if ($$i in is) { print $$1; next } }')
fi
endef

check: deps-go ## Run the short tests of the edited packages and those that import them; use it while you edit
	@$(in-memory)
	$(edited)
	$(call gotest,-short -p 4 -timeout=10m $(call selected,-skip '$(SLOW_TESTS)') $(call packages,$$edited))

test: needs ## Test every package with real JetStream, ClickHouse, PostgreSQL, Dovecot, SDKs and a browser
	@! git grep -nE '^(<<<<<<<|>>>>>>>) ' || { echo 'make: remove the merge conflict markers above' >&2; exit 1; }
	$(MAKE) --silent --jobs build deps
	$(in-memory)
	$(call gotest,-shuffle=on -p 4 -timeout=25m $(call selected,-skip '$(SLOW_TESTS)') $(call packages,$(all)))

verify: deps-net lint api-check race slow-test upgrade ## Run the linters, the race detector, cluster, crash and upgrade tests, and a short chaos campaign
	@go run ./loadtest/chaos -binary $(BIN) -seed 1 -lenient -faults '$(CHAOS)'

release-check: lint-deploy vulnerabilities install-test kubernetes-test race-all released-test ## Check before a release: packages, all race tests, the earlier releases' own tests

has-cc = command -v cc >/dev/null || { echo 'make: the race detector needs a C compiler; run: apt-get install gcc' >&2; exit 1; }

race race-all: export CGO_ENABLED = 1
race: build deps
	@$(has-cc)
	$(call gotest,-race -shuffle=on -p 3 -timeout=30m $(call selected,-skip '$(SLOW_TESTS)') $(call packages,$(CONCURRENT)))

race-all: build deps deps-net deps-proxies deps-prometheus
	@$(has-cc)
	$(call gotest,-race -shuffle=on -p 2 -timeout=60m $(call selected) $(call packages,$(all)))

slow-test: build deps deps-net deps-proxies deps-prometheus
	@packages=$$(git grep -lE '^func $(patsubst ^%,%,$(SLOW_TESTS))' -- '*_test.go' | xargs dirname | sort -u | sed 's,^,./,')
	$(call gotest,-shuffle=on -p 2 -timeout=30m $(call selected,-run '$(SLOW_TESTS)') $(call packages,$$packages))

upgrade: build deps
	@$(call gotest,-count=1 -timeout=20m $(call selected,-skip '^TestReleasedSuites$$') ./loadtest/upgrade)

released-test: build deps deps-net
	@$(call gotest,-count=1 -timeout=60m -run '^TestReleasedSuites$$' ./loadtest/upgrade)

# shares is an awk program that prints the coverage of each package and the total, and fails below COVERMIN.
# A line of the profile is "package/file.go:begin,end statements count". Test binaries and their child processes write
# separate counters, so a block can have several lines. It is covered if any of them ran it.
define shares
	NR > 1 { statements[$$1] = $$2; runs[$$1] += $$3 }
	END {
		for (block in statements) {
			package = block
			sub("/[^/]*$$", "", package)
			all[package] += statements[block]
			ran[package] += runs[block] ? statements[block] : 0
		}
		for (package in all) {
			printf "%5.1f %%  %s\n", 100 * ran[package] / all[package], package | "sort -k3"
			total += all[package]
			covered += ran[package]
		}
		close("sort -k3")
		printf "total statement coverage: %.1f %%\n", 100 * covered / total
		if (100 * covered / total < least) {
			print "make: coverage is below " least " % (COVERMIN)" >"/dev/stderr"
			exit 1
		}
	}
endef

cover: deps deps-net deps-proxies deps-prometheus ## Run all tests and print the statement coverage; fails below COVERMIN
	@rm -rf $(COVER)
	mkdir -p $(COVER)/test $(COVER)/child
	go build -cover -covermode=atomic -coverpkg=./... -o $(COVER)/wedsync ./cmd/wedsync
	WEDSYNC_BINARY=$(CURDIR)/$(COVER)/wedsync GOCOVERDIR=$(CURDIR)/$(COVER)/child \
		go test -covermode=atomic -coverpkg=./... -shuffle=on -timeout=30m $(TESTFLAGS) $(call packages,$(all)) \
		-args -test.gocoverdir=$(CURDIR)/$(COVER)/test
	go build -cover -covermode=atomic -coverpkg=./... -o $(COVER)/chaos ./loadtest/chaos
	GOCOVERDIR=$(CURDIR)/$(COVER)/child $(COVER)/chaos -binary $(COVER)/wedsync -seed 1 -lenient -faults '$(CHAOS)'
	go tool covdata textfmt -i=$(COVER)/test,$(COVER)/child -o $(COVER)/all.out
	grep -Ev '_(templ|gen)\.go:' $(COVER)/all.out >$(COVER)/cover.out
	awk -v least=$(COVERMIN) '$(shares)' $(COVER)/cover.out
	echo 'by line: go tool cover -html=$(COVER)/cover.out'

bench: build deps-js deps-browser ## Measure a node against its targets and print a table (ARGS="-only latency")
	@exec go run ./loadtest/bench -binary $(BIN) $(ARGS)

bench-edge: build ## Measure fan-out to between 1,000 and 10,000 WebSocket clients
	@exec go run ./loadtest/bench -binary $(BIN) -only edge-few,edge-many,edge-rooms,edge-crowd,edge-room,edge-steady,edge-storm $(ARGS)

chaos: build deps-net deps-clickhouse ## Inject faults into a three-node cluster and check the deliveries (ARGS='-faults "kill leader"'; see docs/chaos.md)
	@exec go run ./loadtest/chaos -binary $(BIN) $(ARGS)

season: deps-go deps-clickhouse ## Play random weeks of planning against a real node (ARGS='-features quiet -from 17 -seeds 1' replays one)
	@go test -count=1 -timeout=0 -v -run '^TestSeason$$' ./loadtest/season -seeds 20 $(ARGS)

simulate: deps-go ## Run the deterministic simulation (ARGS='-for 10m', or '-seed 17' to replay a seed; see docs/simulation.md)
	@exec go run ./actors/internal/simulation/simulate $(ARGS)

simulate-people: deps-go ## Run 100,000 seeds of the model of people and their answers (ARGS='-from 17 -seeds 1' replays one)
	@go test -count=1 -timeout=0 -run '^TestModel$$' ./actors/wedding/internal/model -seeds 100000 $(ARGS)

simulate-bugs: deps-go ## Put known bugs into the delivery core and the weddings' rules, and check that a seed finds each
	@go test -count=1 -timeout=30m -v -run '^TestLong.*FindsMutations$$' ./actors/internal/simulation ./actors/wedding/internal/model

microbench: deps-go ## Run the Go benchmarks of the packages (BENCH=regexp, PKG=./package)
	@go test -run '^$$' -bench '$(BENCH)' -benchmem -timeout=30m $(PKG) | grep -v 'no test files'

fuzz: deps-go ## Run every fuzz target for FUZZTIME
	@for pkg in $$(go list $(PKG)); do
		for target in $$(go test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do
			echo "== $$pkg $$target"
			go test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$pkg
		done
	done

# ---- release ----------------------------------------------------------------------------------

.PHONY: release sign install-test
packers := $(TOOLS)/goreleaser-$(GORELEASER) $(TOOLS)/regctl-$(REGCTL)
pack    := GORELEASER=$(TOOLS)/goreleaser-$(GORELEASER) REGCTL=$(TOOLS)/regctl-$(REGCTL) deploy/package/release.sh

release: deps-go $(packers) ## Build a release's archives, packages, image and checksums in dist
	@$(pack)

sign: ## Sign the checksums of the release in dist with an SSH key (KEY=~/.ssh/id_ed25519)
	@rm -f dist/SHA256SUMS.sig
	ssh-keygen -Y sign -n file -f $(or $(KEY),$(error name the signing key: make sign KEY=~/.ssh/id_ed25519)) dist/SHA256SUMS

install-test: deps-go $(NSPAWN) $(packers) $(TOOLS)/helm-$(HELM)
	@DIST=bin/release PLATFORMS=linux/$$(go env GOHOSTARCH) $(pack)
	HELM=$(TOOLS)/helm-$(HELM) deploy/package/chart.sh bin/release
	deploy/package/test.sh bin/release

# micromamba, if there is one, installs the programs. Otherwise they must be on the PATH.
.PHONY: kubernetes-test
kubernetes-test: $(TOOLS)/helm-$(HELM)
	@if [ ! -x $(TOOLS)/kubernetes/bin/kubectl ] && command -v micromamba >/dev/null; then
		micromamba create -qy -p $(TOOLS)/kubernetes --override-channels -c conda-forge etcd kubernetes-server kubernetes-client docker-compose
	fi
	PATH=$(TOOLS)/kubernetes/bin:$$PATH HELM=$< deploy/package/kubernetes.sh

$(TOOLS)/goreleaser-$(GORELEASER):
	@$(call install,github.com/goreleaser/goreleaser/v2@$(GORELEASER))
$(TOOLS)/regctl-$(REGCTL):
	@$(call install,github.com/regclient/regclient/cmd/regctl@$(REGCTL))

# ---- lint -------------------------------------------------------------------------------------

.PHONY: lint lint-go lint-js lint-deploy api-check vulnerabilities generate generate-pages generate-clients generate-manifests fmt
lint: lint-go lint-js ## Run the linter and the type checkers, and check the generated pages and clients

# unchanged fails if the files $(1) differ from the last commit after they were generated.
unchanged = git diff --exit-code --stat -- $(1) || { echo 'make: generated files are out of date; run "make generate" and commit them' >&2; exit 1; }

lint-go: $(TOOLS)/golangci-lint-$(GOLANGCI) generate-pages generate-clients
	@$(call unchanged,'*_templ.go' edge/client/operations_gen.go)
	$(TOOLS)/golangci-lint-$(GOLANGCI) run $(PKG)

lint-js: $(TOOLS)/typescript-$(TYPESCRIPT) generate-clients deps-example
	@$(call unchanged,edge/client/js/openapi.d.ts)
	@$</node_modules/.bin/tsc -p edge/client/js --typeRoots $</node_modules/@types
	@$</node_modules/.bin/tsc -p edge/admin/static/editor
	@$</node_modules/.bin/tsc -p docs/example

lint-deploy: generate-manifests
	@$(call unchanged,deploy/kubernetes)
	$(TOOLS)/helm-$(HELM) lint --strict --quiet deploy/chart
	$(TOOLS)/helm-$(HELM) lint --strict --quiet deploy/chart --set core.replicas=1
	$(TOOLS)/helm-$(HELM) lint --strict --quiet deploy/chart --set core.replicas=5,worker.replicas=2
	$(TOOLS)/helm-$(HELM) lint --strict --quiet deploy/chart --set worker.replicas=2,nats.url=tls://nats:4222,nats.tlsSecret=tls,nats.credentialsSecret=creds

# An alias of a moved type is compatible, although apidiff reports it. movedtypes checks such types instead.
api-check: $(TOOLS)/apidiff-$(APIDIFF) $(TOOLS)/api-$(RELEASED)-$(APIDIFF) $(TOOLS)/source-$(RELEASED)
	@module=$$(go list -m)
	broken=$$($< -m -incompatible $(word 2,$^) $$module 2> >(grep -v '^Ignoring internal package' >&2) | go run ./loadtest/internal/movedtypes $$module $(lastword $^))
	[ -z "$$broken" ] || { printf 'make: these changes break the Go API of $(RELEASED):\n%s\n' "$$broken" >&2; exit 1; }
	echo 'apidiff: the Go API is compatible with $(RELEASED)'

$(TOOLS)/api-$(RELEASED)-$(APIDIFF): | $(TOOLS)/apidiff-$(APIDIFF) $(TOOLS)/source-$(RELEASED)
	@cd $(TOOLS)/source-$(RELEASED)
	$(TOOLS)/apidiff-$(APIDIFF) -m -w $@ $$(go list -m)

$(TOOLS)/source-$(RELEASED):
	@git cat-file -e '$(RELEASED)^{commit}' || { echo 'make: this clone lacks the commit $(RELEASED); run: git fetch --unshallow' >&2; exit 1; }
	mkdir -p $@.new
	git archive $(RELEASED) | tar -x -C $@.new
	mv $@.new $@

vulnerabilities: $(TOOLS)/govulncheck-$(GOVULN)
	@status=0
	$< $(PKG) >$(TOOLS)/govulncheck.out 2>&1 || status=$$?
	if [ $$status = 0 ]; then
		echo 'govulncheck: no known vulnerabilities'
	elif grep -q 'fetching vulnerabilities' $(TOOLS)/govulncheck.out; then
		echo 'govulncheck: NOT CHECKED, because its database is unreachable'
	else
		cat $(TOOLS)/govulncheck.out >&2; exit $$status
	fi

generate: generate-pages generate-clients generate-manifests ## Regenerate the pages' Go code, the clients, the Kustomize manifests and docs/reference
	go test ./cmd/wedsync -run TestReference -update

# The generator has the version of the templ runtime in go.mod.
generate-pages: deps-go
	@test -x $(TOOLS)/templ-$(TEMPL) || { $(call install,github.com/a-h/templ/cmd/templ@$(TEMPL)); }
	for pages in edge/admin edge/portal; do
		$(TOOLS)/templ-$(TEMPL) fmt -fail=false $$pages >$(TOOLS)/templ.out 2>&1 && $(TOOLS)/templ-$(TEMPL) generate -path $$pages >>$(TOOLS)/templ.out 2>&1 ||
			{ cat $(TOOLS)/templ.out >&2; exit 1; }
	done

generate-clients: deps-go $(TOOLS)/oapi-codegen-$(OAPI) $(TOOLS)/openapi-typescript-$(OPENAPI_TS) ## Regenerate the Go and JavaScript clients from the OpenAPI document
	@document=$$(mktemp -d)/openapi.json
	trap 'rm -r $$(dirname $$document)' EXIT
	go run -ldflags=-w ./cmd/internal/openapi >$$document
	$(TOOLS)/openapi-typescript-$(OPENAPI_TS)/node_modules/.bin/openapi-typescript $$document --output edge/client/js/openapi.d.ts \
		--default-non-nullable=false --empty-objects-unknown >/dev/null
	cd edge/client/codegen
	$(TOOLS)/oapi-codegen-$(OAPI) -config config.yaml $$document

generate-manifests: $(TOOLS)/helm-$(HELM)
	@$< template wedsync deploy/chart >deploy/kubernetes/wedsync.yaml

fmt: $(TOOLS)/gofumpt-$(GOFUMPT) ## Format the Go code
	@$(TOOLS)/gofumpt-$(GOFUMPT) -l -w $$(git ls-files '*.go' ':!*_templ.go' ':!*_gen.go')

# Tools are built outside go.mod. Each file name includes the version, so changing the version installs it again.
$(TOOLS)/apidiff-$(APIDIFF):
	@$(call install,golang.org/x/exp/cmd/apidiff@$(APIDIFF))
$(TOOLS)/golangci-lint-$(GOLANGCI):
	@$(call install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI))
$(TOOLS)/gofumpt-$(GOFUMPT):
	@$(call install,mvdan.cc/gofumpt@$(GOFUMPT))
$(TOOLS)/govulncheck-$(GOVULN):
	@$(call install,golang.org/x/vuln/cmd/govulncheck@$(GOVULN))
$(TOOLS)/helm-$(HELM):
	@$(call install,helm.sh/helm/v4/cmd/helm@$(HELM))
$(TOOLS)/oapi-codegen-$(OAPI):
	@$(call install,github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@$(OAPI))
$(TOOLS)/openapi-typescript-$(OPENAPI_TS):
	@npm install --prefix $@.new --no-audit --no-fund --loglevel=error openapi-typescript@$(OPENAPI_TS) typescript@$(TYPESCRIPT)
	mv $@.new $@
$(TOOLS)/typescript-$(TYPESCRIPT):
	@npm install --prefix $@.new --no-audit --no-fund --loglevel=error typescript@$(TYPESCRIPT) @types/node@$(NODE_TYPES)
	mv $@.new $@

tool = $(notdir $(patsubst %/v2,%,$(firstword $(subst @, ,$(1)))))

define install
mkdir -p $(TOOLS)
echo 'installing $(1)'
GOBIN=$(TOOLS) go install $(1) || { echo 'make: $(1) could not be installed; is the module proxy reachable?' >&2; exit 1; }
mv $(TOOLS)/$(call tool,$(1)) $(TOOLS)/$(call tool,$(1))-$(lastword $(subst @, ,$(1)))
endef

# ---- clean ------------------------------------------------------------------------------------

.PHONY: clean
clean: ## Remove built files and installed tools (not ./data)
	@rm -rf bin dist $(COVER) $(TOOLS) $(JS)/node_modules docs/example/node_modules
	find . \( -path ./.git -o -path ./data \) -prune -o -type f \( -name '*.test' -o -name '*.prof' \) -exec rm -f {} +
