# wedsync: "make" lists what can be made. Recipes stop at the first failure.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.ONESHELL:
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --no-print-directory

# One way to compile for build, tests and the tests that build: what one has compiled serves all of them.
# With GOGC the compiler takes more memory, a few hundred MB, and a fifth less time.
export CGO_ENABLED ?= 0
export GOFLAGS := $(strip $(GOFLAGS) -trimpath '-toolexec=env GOGC=400')

GOLANGCI   := v2.15.0
GOFUMPT    := v0.12.0
GOVULN     := v1.9.0
HELM       := v4.3.2
GORELEASER := v2.17.0
REGCTL     := v0.12.0
TEMPL       = $(shell go list -m -f '{{.Version}}' github.com/a-h/templ)

TOOLS := $(CURDIR)/.tools
JS    := loadtest/js
BIN   := bin/wedsync
COVER := coverage

FUZZTIME ?= 20s
BENCH    ?= .
COVERMIN ?= 90
# TESTFLAGS goes to go test, such as: make test TESTFLAGS='-run Timeline'
TESTFLAGS ?=
PKG       ?= ./...
ARGS      ?=

# The faults of the campaign that "make verify" runs, about two minutes.
CHAOS := kill leader,kill owner,pause owner,cut off one,drain one,join

# The demo and the tests want a real ClickHouse: a server binary, or else the engine from npm.
HAVE_CLICKHOUSE := $(shell command -v clickhouse 2>/dev/null)
CHROMIUM        := $(or $(shell command -v chromium-headless-shell),/usr/bin/chromium-headless-shell)
NFT             := /usr/sbin/nft
NSPAWN          := /usr/bin/systemd-nspawn

# The proxies of docs/deploy.md, where none are installed.
PROXIES := $(TOOLS)/proxies
export PATH := $(PATH):$(PROXIES)/usr/sbin:$(PROXIES)/usr/bin

.PHONY: help
help: ## Show this list
	@echo 'Usage: make TARGET'
	echo
	awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	echo
	echo 'Settings: FUZZTIME=20s  BENCH=regexp  PKG=./some/package  TESTFLAGS="-run Name"  COVERMIN=90  ARGS="flags of run, demo and bench"'

# ---- what is needed ---------------------------------------------------------------------------

.PHONY: needs deps deps-go deps-js deps-browser deps-net deps-clickhouse deps-proxies
deps: needs deps-go deps-js deps-browser ## Install once what build and tests need: Go modules, npm packages, Chromium

# What is missing and cannot be installed is said at once, all of it.
needs:
	@missing=()
	command -v go >/dev/null || missing+=('go (https://go.dev/dl; go.mod says which version)')
	command -v npm >/dev/null || missing+=('npm 10 or newer, with Node.js 20 or newer')
	test -x $(CHROMIUM) || command -v chromium >/dev/null || { [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; } || missing+=('Chromium (apt-get install chromium-headless-shell)')
	[ $${#missing[@]} = 0 ] || { printf 'make: missing: %s\n' "$${missing[@]}" >&2; exit 1; }

deps-go: $(TOOLS)/modules.stamp
deps-js: $(JS)/node_modules/.installed
deps-browser: $(CHROMIUM)
deps-net: $(NFT)
ifeq ($(HAVE_CLICKHOUSE),)
deps-clickhouse: deps-js
else
deps-clickhouse:
endif

$(TOOLS)/modules.stamp: go.mod go.sum
	@command -v go >/dev/null || { echo 'make: the go command is missing; install Go (go.mod says which version)' >&2; exit 1; }
	go mod download || { echo 'make: the Go modules could not be had; is the module proxy reachable (go env GOPROXY)?' >&2; exit 1; }
	mkdir -p $(@D)
	touch $@

$(JS)/node_modules/.installed: $(JS)/package-lock.json
	@command -v npm >/dev/null || { echo 'make: npm is missing; install Node.js 20 or newer with npm 10 or newer, or, for the demo alone, a clickhouse binary' >&2; exit 1; }
	npm --prefix $(JS) ci --no-audit --no-fund --loglevel=error ||
		{ echo 'make: the npm packages could not be had; is the npm registry reachable (npm ping)?' >&2; exit 1; }
	touch $@

# Chromium without its windows takes the tests a third of the processor time; the whole one serves as well.
$(CHROMIUM):
	@if [ "$$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
		command -v chromium >/dev/null && exit
		echo 'make: Chromium is missing and can be installed only by root on Debian; run: apt-get install chromium-headless-shell' >&2; exit 1
	fi
	echo 'The browser tests need $@: installing the package chromium-headless-shell'
	apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends chromium-headless-shell >/dev/null ||
		command -v chromium >/dev/null || { echo 'make: apt-get could not install chromium-headless-shell' >&2; exit 1; }

# They are unpacked and not installed: Debian starts at once what is installed, open to the network. Where that cannot be,
# the tests go on without them. One apt-get runs at a time.
deps-proxies: deps-browser
	@for proxy in nginx caddy; do
		command -v $$proxy >/dev/null && continue
		mkdir -p $(PROXIES)
		cd $(PROXIES)
		{ [ "$$(id -u)" = 0 ] && apt-get update -qq && apt-get download -qq -o APT::Sandbox::User=root $$proxy && dpkg-deb -x $${proxy}_*.deb . && rm $${proxy}_*.deb; } ||
			echo "make: $$proxy is missing and could not be fetched, which takes root on Debian; its configuration in docs/deploy.md is not tried"
	done

$(NFT):
	@echo 'The tests that cut nodes off need $@: installing the packages nftables, iproute2 and e2fsprogs'
	if [ "$$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
		echo 'make: $@ is missing and can be installed only by root on Debian; run: apt-get install nftables iproute2 e2fsprogs' >&2; exit 1
	fi
	apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends nftables iproute2 e2fsprogs >/dev/null ||
		{ echo 'make: apt-get could not install nftables, iproute2 and e2fsprogs' >&2; exit 1; }
	test -x $@

$(NSPAWN):
	@echo 'The test of the packages needs $@: installing the packages systemd-container and rpm'
	apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends systemd-container rpm >/dev/null ||
		{ echo 'make: apt-get could not install systemd-container and rpm' >&2; exit 1; }

# ---- build and run ----------------------------------------------------------------------------

.PHONY: build demo run
build: deps-go ## Build bin/wedsync
	@CGO_ENABLED=0 go build -trimpath -o $(BIN) ./cmd/wedsync

demo: build deps-clickhouse ## Run the three wedding scenes through a real node and count what arrived
	@exec $(BIN) demo $(ARGS)

run: build deps-clickhouse ## Run a node on 127.0.0.1:8080 with its data in ./data
	@exec $(BIN) serve $(ARGS)

# ---- tests ------------------------------------------------------------------------------------

.PHONY: test verify race upgrade cover bench bench-edge chaos microbench fuzz
# packages are those that PKG says; of all of them, not those that are named here. What takes longest begins first.
LONGEST  := cluster/journal cmd/wedsync edge/ws loadtest/e2e analytics
packages = $(if $(filter ./...,$(PKG)),$$({ printf 'github.com/wedsync/wedsync/%s\n' $(LONGEST); go list ./...; } | grep -vE '/loadtest/($(1))$$'),$(PKG))

# Every package's tests are a program of their own, quicker to link without what only debuggers read.
quick := -vet=off -ldflags=-w

# The end-to-end tests start the binary that WEDSYNC_BINARY names. What is missing is installed while the compiler works.
# Tests write to memory where it has 8 GB to spare, which takes them a tenth less time; those of "make verify" write to the disk.
test: needs ## Run every test, unit to browser
	@! git grep -nE '^(<<<<<<<|>>>>>>>) ' || { echo 'make: merge-conflict markers, see above' >&2; exit 1; }
	$(MAKE) --jobs build deps deps-proxies
	if [ -z "$${TMPDIR:-}" ] && [ "$$(df -Pk /dev/shm 2>/dev/null | awk 'END { print $$4 + 0 }')" -gt 8000000 ]; then
		export TMPDIR=$$(mktemp -d /dev/shm/wedsync-test.XXXXXX)
		trap 'rm -rf "$$TMPDIR"' EXIT
	fi
	WEDSYNC_BINARY=$(CURDIR)/$(BIN) go test $(quick) -shuffle=on -p 4 -timeout=15m $(TESTFLAGS) $(call packages,upgrade)

verify: deps-net lint race upgrade install-test ## Check deeper: lint, race detector, upgrades from what was released, installing, a short chaos campaign
	@go run ./loadtest/chaos -binary $(BIN) -seed 1 -lenient -faults '$(CHAOS)'

# The programs that the packages left out here start have no race detector. Tests wait as well as compute, so that three packages
# at a time keep two processors busy.
race: deps ## Run the tests with the race detector
	@command -v cc >/dev/null || { echo 'make: the race detector needs a C compiler; run: apt-get install gcc' >&2; exit 1; }
	CGO_ENABLED=1 go test -race $(quick) -shuffle=on -p 3 -timeout=30m $(TESTFLAGS) $(call packages,e2e|upgrade)

upgrade: build deps ## Open with this program what the released one stored, and run nodes of both side by side
	@WEDSYNC_BINARY=$(CURDIR)/$(BIN) go test $(quick) -timeout=20m ./loadtest/upgrade

# Test binaries and the child processes of the end-to-end tests write their counters side by side: a line of the profile
# is "package/file.go:begin,end statements count", and there may be several of a block, which is covered when any of them
# ran it. shares prints how much is covered of each package and in all, and fails where that is less than wanted.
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
			print "make: that is less than the " least " % asked for (COVERMIN)" >"/dev/stderr"
			exit 1
		}
	}
endef

cover: deps ## Run every test and print the statement coverage over all packages; fails under COVERMIN
	@rm -rf $(COVER)
	mkdir -p $(COVER)/test $(COVER)/child
	go build -cover -covermode=atomic -coverpkg=./... -o $(COVER)/wedsync ./cmd/wedsync
	WEDSYNC_BINARY=$(CURDIR)/$(COVER)/wedsync GOCOVERDIR=$(CURDIR)/$(COVER)/child \
		go test -covermode=atomic -coverpkg=./... -shuffle=on -timeout=20m $(TESTFLAGS) $(call packages,upgrade) \
		-args -test.gocoverdir=$(CURDIR)/$(COVER)/test
	go build -cover -covermode=atomic -coverpkg=./... -o $(COVER)/chaos ./loadtest/chaos
	GOCOVERDIR=$(CURDIR)/$(COVER)/child $(COVER)/chaos -binary $(COVER)/wedsync -seed 1 -lenient -faults '$(CHAOS)'
	go tool covdata textfmt -i=$(COVER)/test,$(COVER)/child -o $(COVER)/all.out
	grep -v '_templ\.go:' $(COVER)/all.out >$(COVER)/cover.out
	awk -v least=$(COVERMIN) '$(shares)' $(COVER)/cover.out
	echo 'by line: go tool cover -html=$(COVER)/cover.out'

bench: build deps-js deps-browser ## Measure a node against its targets and print a table (ARGS="-only latency")
	@exec go run ./loadtest/bench -binary $(BIN) $(ARGS)

bench-edge: build ## Measure what 1,000 to 10,000 WebSocket clients of a node see
	@exec go run ./loadtest/bench -binary $(BIN) -only edge-few,edge-many,edge-crowd,edge-room,edge-steady,edge-storm $(ARGS)

chaos: build deps-net deps-clickhouse ## Break a cluster of three nodes on purpose and check what arrives (ARGS='-faults "kill leader"'; see docs/chaos.md)
	@exec go run ./loadtest/chaos -binary $(BIN) $(ARGS)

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
	ssh-keygen -Y sign -n file -f $(or $(KEY),$(error say which key signs: make sign KEY=~/.ssh/id_ed25519)) dist/SHA256SUMS

install-test: deps-go $(NSPAWN) $(packers) $(TOOLS)/helm-$(HELM)
	@DIST=bin/release PLATFORMS=linux/$$(go env GOHOSTARCH) $(pack)
	HELM=$(TOOLS)/helm-$(HELM) deploy/package/chart.sh bin/release
	deploy/package/test.sh bin/release

$(TOOLS)/goreleaser-$(GORELEASER):
	@$(call install,github.com/goreleaser/goreleaser/v2@$(GORELEASER))
$(TOOLS)/regctl-$(REGCTL):
	@$(call install,github.com/regclient/regclient/cmd/regctl@$(REGCTL))

# ---- lint -------------------------------------------------------------------------------------

.PHONY: lint fmt generate
lint: $(TOOLS)/golangci-lint-$(GOLANGCI) $(TOOLS)/govulncheck-$(GOVULN) generate ## Check style, import direction, generated code, manifests, known defects and vulnerabilities
	@git diff --exit-code --stat -- '*_templ.go' deploy/kubernetes || { echo 'make: generated files are not as their templates say; commit what "make generate" wrote' >&2; exit 1; }
	$(TOOLS)/golangci-lint-$(GOLANGCI) run $(PKG)
	$(TOOLS)/helm-$(HELM) lint --strict --quiet deploy/chart
	$(TOOLS)/helm-$(HELM) lint --strict --quiet deploy/chart --set core.replicas=1
	status=0
	$(TOOLS)/govulncheck-$(GOVULN) $(PKG) >$(TOOLS)/govulncheck.out 2>&1 || status=$$?
	if [ $$status = 0 ]; then
		echo 'govulncheck: no vulnerability known'
	elif grep -q 'fetching vulnerabilities' $(TOOLS)/govulncheck.out; then
		echo 'govulncheck: NOT CHECKED, its database cannot be reached from here'
	else
		cat $(TOOLS)/govulncheck.out >&2; exit $$status
	fi

# The generator is of the release that the code is linked with.
generate: deps-go $(TOOLS)/helm-$(HELM) ## Write anew what is made from templates: the pages' Go code, and the manifests for Kustomize
	@test -x $(TOOLS)/templ-$(TEMPL) || { $(call install,github.com/a-h/templ/cmd/templ@$(TEMPL)); }
	for pages in edge/admin edge/portal; do
		$(TOOLS)/templ-$(TEMPL) fmt -fail=false $$pages >$(TOOLS)/templ.out 2>&1 && $(TOOLS)/templ-$(TEMPL) generate -path $$pages >>$(TOOLS)/templ.out 2>&1 ||
			{ cat $(TOOLS)/templ.out >&2; exit 1; }
	done
	$(TOOLS)/helm-$(HELM) template wedsync deploy/chart >deploy/kubernetes/wedsync.yaml

fmt: $(TOOLS)/gofumpt-$(GOFUMPT) ## Format the Go code
	@$(TOOLS)/gofumpt-$(GOFUMPT) -l -w $$(git ls-files '*.go' ':!*_templ.go')

# Linters are built outside go.mod, each under its version, so that a new version is installed anew.
$(TOOLS)/golangci-lint-$(GOLANGCI):
	@$(call install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI))
$(TOOLS)/gofumpt-$(GOFUMPT):
	@$(call install,mvdan.cc/gofumpt@$(GOFUMPT))
$(TOOLS)/govulncheck-$(GOVULN):
	@$(call install,golang.org/x/vuln/cmd/govulncheck@$(GOVULN))
$(TOOLS)/helm-$(HELM):
	@$(call install,helm.sh/helm/v4/cmd/helm@$(HELM))

tool = $(notdir $(patsubst %/v2,%,$(firstword $(subst @, ,$(1)))))

define install
mkdir -p $(TOOLS)
echo 'installing $(1)'
GOBIN=$(TOOLS) go install $(1) || { echo 'make: $(1) could not be installed; is the module proxy reachable?' >&2; exit 1; }
mv $(TOOLS)/$(call tool,$(1)) $(TOOLS)/$(call tool,$(1))-$(lastword $(subst @, ,$(1)))
endef

# ---- clean ------------------------------------------------------------------------------------

.PHONY: clean
clean: ## Remove what was built and installed here (not ./data)
	@rm -rf bin dist $(COVER) $(TOOLS) $(JS)/node_modules
	find . \( -path ./.git -o -path ./data \) -prune -o -type f \( -name '*.test' -o -name '*.prof' \) -exec rm -f {} +
