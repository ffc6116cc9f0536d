# `make help` lists the targets. docs/contributing/testing.md explains those that test.

SHELL := /usr/bin/env bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
.NOTPARALLEL:
MAKEFLAGS += --no-print-directory

GO ?= go
TOOL := $(GO) tool -modfile=tools.mod

# Tests that need more than Go have the tag integration. Those that take too long for .ci/run also have the tag campaign.
ALL_TAGS := integration,campaign,crashpoints,figures
# These packages take longest, so they start first.
FIRST := ./cmd/placed ./transport
# The race detector leaves out what has no concurrency to check (documents, configurations, types, the cores of the actors), and the benchmarks.
racing = $$($(GO) list ./... | grep -vE '/(docs|deploy|test/(contract|system|browser)|board|wire|actors/(crashpoint|internal/(envelope|partition)|feed|region|settings|shard|subscriber|user)|bench|client/web)(/|$$)')
# Where the browser tests leave screenshots: of each failure, and those of `make page-shots`. Only the last run's are kept.
PAGE_SHOTS := $(CURDIR)/results/page

# `make test` runs the quick parts, and `make test-slow` runs the others.
QUICK_PARTS := test-go test-page test-cassandra test-journeys
SLOW_PARTS := test-race test-processes test-proxies test-packaging test-browser
# Tests with real servers often wait. These parts only compute, so they use that time.
QUICK_BACKGROUND_PARTS := check
SLOW_BACKGROUND_PARTS := test-sim fuzz-short

# More flags for go test in all parts but those in the background, such as -count=1.
TESTFLAGS ?=
# go test holds a package's result back until all packages before it have ended. gotestsum prints it at once, and the failures at the end.
# It also keeps the output and the time of each test in results/test. `go test` need not run vet, because `make check` does.
# Add no build flag here: without one, the tests share their build cache with `go run`, `go test` and editors.
GOTESTSUM_FORMAT = pkgname
GOTESTSUM = $(TOOL) gotestsum --format $(GOTESTSUM_FORMAT) --format-hide-empty-pkg --format-icons text --jsonfile results/test/$@.json -- -vet=off -timeout 30m

STORM ?= --duration 10s
SEEDS ?= 2000

.PHONY: help
help: ## list the targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | awk -F '\t' '{ printf "%-15s %s\n", $$1, $$2 }'

.PHONY: build
build: ## build bin/placed and bin/bench
	$(GO) build -o bin/ ./cmd/... ./bench

.PHONY: package
package: ## build the files of a release into bin/package, from the current commit
	deploy/packaging/build bin/package

.PHONY: package-test
package-test: ## build all packages, check what is in them, and serve boards from them, also under systemd, under Wine and in the container (needs root)
	.ci/deps packages
	PLACED_ALL_PACKAGES=1 $(GO) test -tags integration,campaign -count=1 -v -timeout 60m ./deploy/packaging
	deploy/packaging/build bin/package-test {linux,windows}/"$$($(GO) env GOHOSTARCH)"
	deploy/packaging/wine-test bin/package-test/*.zip
	for suite in bookworm trixie; do deploy/packaging/systemd-test bin/package-test/*.deb $$suite; done
	deploy/packaging/container-test

.PHONY: bare-test
bare-test: ## make test on a fresh Debian 12 as root, and on a fresh Debian 13 as a user with sudo (needs root)
	.ci/deps packages
	.ci/bare-test bookworm root
	.ci/bare-test trixie user

.PHONY: publish
publish: ## build the packages and the image of TAG=v1.2.3, and publish them as a release on GitHub
	deploy/packaging/publish "$${TAG:-}"

.PHONY: test
test: ## linters, unit tests, and the main paths on Cassandra and in a browser; installs what they need
	.ci/deps quick
	@.ci/run-parts --background '$(QUICK_BACKGROUND_PARTS)' $(QUICK_PARTS)

.PHONY: test-slow
test-slow: deps ## the parts that `make test` leaves out; installs what they need
	@.ci/run-parts --background '$(SLOW_BACKGROUND_PARTS)' $(SLOW_PARTS)

# .ci/deps installs Node.js here if the system has no suitable version.
check generate: export PATH := $(CURDIR)/.cache/node/bin:$(PATH)

.PHONY: check
check: ## formatting, vet, staticcheck, exhaustive sum types, modern Go, tidy go.mod, the page's types and web APIs, oxlint, ruff, actionlint
	@unformatted=$$(find . -name '*.go' -not -path '*/node_modules/*' -not -path './.cache/*' -print0 | xargs -0 $(TOOL) gofumpt -l); \
		if [ -n "$$unformatted" ]; then printf 'not formatted (gofumpt -w):\n%s\n' "$$unformatted"; exit 1; fi
	$(GO) vet ./...
	$(GO) vet -tags $(ALL_TAGS) ./...
	$(TOOL) staticcheck -tags $(ALL_TAGS) ./...
	$(TOOL) go-check-sumtype ./...
	$(GO) fix -diff -tags $(ALL_TAGS) ./...
	$(GO) mod tidy -diff
	@if [ ! -d client/web/node_modules ]; then echo 'the page cannot be checked yet: run make deps'; exit 1; fi
	node client/web/apitypes/generate.mjs --check
	npm --prefix client/web run check
	npm --prefix client/web run compat
	client/web/node_modules/.bin/oxlint .
	.cache/venv/bin/ruff check .
	$(TOOL) actionlint .github/workflows/*.yml

# Go repeats only the packages whose code or files have changed.
.PHONY: test-go
test-go: ## the tests that need only Go
	$(GOTESTSUM) -p 3 $(TESTFLAGS) $(FIRST) ./...

# All integration tests share one build of placed.
.PHONY: build-for-tests
build-for-tests:
	$(GO) build -o bin/test/ ./cmd/placed ./test/kit/cassandratest/run

# In the target test-NAME, run_part runs the integration tests that test/parts/parts.go assigns to NAME.
# They always run, because Go's cache does not notice when the programs that they start have changed.
run_part = tests=$$($(GO) run ./test/parts $(@:test-%=%)); \
	TEST_PLACED='$(CURDIR)/bin/test/placed' BENCH_PLACED='$(CURDIR)/bin/test/placed' \
	$(WITH_CASSANDRA) $(GOTESTSUM) -tags integration -count=1 -p 3 $$tests $(TESTFLAGS)

# bin/test/run starts one Cassandra for all packages of a part.
test-cassandra test-processes: WITH_CASSANDRA := bin/test/run

.PHONY: test-page
test-page: ## the unit tests of the page
	@$(run_part)

.PHONY: test-cassandra
test-cassandra: build-for-tests ## the store and a cluster of three nodes, on a real Cassandra
	@$(run_part)

# This part builds as a release does, and so shares the build cache of test-packaging.
# Without cgo, the embedded store allocates and compresses with other code.
.PHONY: test-processes
test-processes: export CGO_ENABLED := 0
test-processes: export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath
test-processes: build-for-tests ## real processes that crash, old boards, bench, and all other integration tests
	@$(run_part)

.PHONY: test-proxies
test-proxies: build-for-tests ## nginx, HAProxy, Varnish, a stand-in for a CDN, and a certificate authority
	@$(run_part)

.PHONY: test-packaging
test-packaging: ## the packages for this machine only, and go install; package-test tries all packages
	@$(run_part)

# Browsers would starve the servers of other tests, so these parts run by themselves.
# The browser tests are one package, so each test is printed when it ends.
.PHONY: test-journeys test-browser
test-journeys: ## twelve journeys of players and hosts, in Chromium
test-browser: ## all other scripts in Chromium and Firefox
# Chromium's headless shell builds no window around a page, so the scripts take about a third less time in it.
test-browser: export TEST_HEADLESS_SHELL ?= $(if $(PLACED_CHROMIUM),,$(shell command -v chromium-headless-shell))
test-journeys test-browser: GOTESTSUM_FORMAT = testname
test-journeys test-browser: build-for-tests
	@rm -rf '$(PAGE_SHOTS)/$@'
	@mkdir -p '$(PAGE_SHOTS)/$@'
	@$(run_part) -parallel 3 -artifacts -outputdir '$(PAGE_SHOTS)/$@'

.PHONY: test-sim
test-sim: ## the simulation over 1500 seeds, and its mutants
	PLACED_SIM_SEEDS=$${PLACED_SIM_SEEDS:-1500} .ci/sim

# These tests are too slow under the race detector, and test-go or sim runs them. Shorter tests cover the same code.
SKIP_RACE := ^(TestSim.*|TestListenerReceivesEveryPlacementOnce|TestThrottleIsExactForHours|TestPowerCutAtEveryWrite|TestErrorAtEveryWrite|TestBadFilesEndTheReading|TestCompressedHistories|TestFilm|TestRollbackJobReadsInProportion|TestRollbacksAgreeWithANaiveModel|TestPublicPastAgreesWithANaiveReplay|TestModel|TestAccessSurvives|TestRehearsalFinishesARemoval|TestScenes.*)$$

# The race detector needs cgo. So these tests also cover the C code that the embedded store uses after a plain `go build`.
# The tests find only Go on their PATH, so one that needs another program but lacks the tag integration fails here.
# The C compiler finds its assembler and its linker through COMPILER_PATH.
race_test = CGO_ENABLED=1 GOGC=400 RAPID_CHECKS=20 GORACE="suppressions=$(CURDIR)/.ci/race.supp" \
	CC=$$(command -v "$$($(GO) env CC)") COMPILER_PATH=$$PATH PATH=$$($(GO) env GOROOT)/bin \
	$(GOTESTSUM) -race -p 3 $(TESTFLAGS)

.PHONY: race-all
race-all: ## run the tests that need only Go under the race detector
	$(race_test) -skip '$(SKIP_RACE)' $(FIRST) $(racing)

.PHONY: test-race
test-race: ## like race-all, without the long tests that .ci/race-long lists
	long=$$(grep '^Test' .ci/race-long | paste -s -d '|' -); \
		$(race_test) -skip '$(SKIP_RACE)|^('"$$long"')$$' $(FIRST) $(racing)

.PHONY: system-test
system-test: ## the long tests with real processes and faults; PART=network runs one part, SCENARIO='killed node' one scenario
ifeq ($(SCENARIO),)
	@SEEDS=$(SEEDS) .ci/system-test $(PART)
else
	@PLACED_SYSTEM_LONG=1 PLACED_SYSTEM_SCENARIO='$(SCENARIO)' PLACED_SYSTEM_REPORT='$(CURDIR)/results/system-test-$(subst $() ,-,$(SCENARIO)).md' \
		$(GO) test -tags integration -count=1 -v -timeout 4h $(TESTFLAGS) -run '^TestFaults$$' ./test/system
endif

.PHONY: model-test
model-test: ## the parts of system-test that play the model test: SEEDS (2000) seeds, and some on Cassandra and through an edge
	@SEEDS=$(SEEDS) .ci/system-test model-1 model-2 model-cassandra model-edge

.PHONY: system-mutants
system-mutants: ## check that the fault campaign and the demo's counter catch deliberate bugs
	@$(GO) test -tags integration,campaign -count=1 -v -timeout 2h -run '^TestMutants$$' ./test/system
	@$(GO) test -tags integration,campaign -count=1 -v -run '^TestCounterShowsPlantedBugs$$' ./test/browser

.PHONY: race-cassandra
race-cassandra: ## the tests of the Cassandra store under the race detector
	$(GO) test -tags integration -race -count=1 -timeout 15m ./store/cassandra

.PHONY: fuzz-short
fuzz-short: ## run every fuzz target on FUZZTIME (50000x) random inputs
	.ci/fuzz

.PHONY: fuzz
fuzz: ## run every fuzz target on FUZZTIME (2000000x) inputs, guided by coverage; rebuilds everything
	.ci/fuzz guided

.PHONY: sim
sim: ## the simulation over PLACED_SIM_SEEDS (10000) seeds
	.ci/sim

# Idle threads of Cassandra sleep for a few microseconds at a time. The manual's timer slack of 1 ms wakes them less often.
with_timer_slack = if [ -w /proc/self/timerslack_ns ]; then echo 1000000 >/proc/self/timerslack_ns; fi;

.PHONY: cassandra
cassandra: ## run a real Cassandra on 127.0.0.1:9042 until Ctrl-C; its data stays in .cache/cassandra
	@$(GO) build -o bin/cassandra ./test/kit/cassandratest/run
	@$(with_timer_slack) exec bin/cassandra -dir .cache/cassandra -port 9042

.PHONY: cassandra-3
cassandra-3: ## run three Cassandra nodes on 127.0.0.1, .2 and .3, port 9042, until Ctrl-C; their data stays in .cache/cassandra-3
	@$(GO) build -o bin/cassandra ./test/kit/cassandratest/run
	@$(with_timer_slack) exec bin/cassandra -ring -dir .cache/cassandra-3 -port 9042

.PHONY: cluster
cluster: build ## the demo of a cluster on a real Cassandra until Ctrl-C; CLUSTER='--nodes 5 ...' for flags of the demo
	@$(GO) build -o bin/cassandra ./test/kit/cassandratest/run
	@exec .ci/cluster $(CLUSTER)

.PHONY: edges
edges: build ## an owner and two edges on this machine until Ctrl-C; OWNER='--cooldown 10s ...' for flags of the owner
	@exec .ci/edges $(OWNER)

.PHONY: bench-storm
bench-storm: build ## a placement storm against a temporary server; STORM='--duration 10s ...'
	.ci/bench-storm $(STORM)

.PHONY: web
web: ## build the page into client/web/dist
	$(GO) generate ./client/web

.PHONY: generate
generate: ## rewrite the desk's paths in docs/openapi.yaml, the page's types, docs/ctl.md and docs/serve.md
	$(GO) test ./transport -run '^TestOpenAPIDeskPaths$$' -update
	node client/web/apitypes/generate.mjs
	$(GO) test ./cmd/placed -run '^Test(Ctl|Serve)Reference$$' -update

.PHONY: contract
contract: ## update the lists of what the manual promises to programs
	$(GO) test ./test/contract ./cmd/placed ./transport/webhook ./transport/auth/oauth ./services/archive/site ./bench -run '^TestReleased' -update

.PHONY: web-figures
web-figures: ## measure the page in a slowed-down Chromium
	@$(GO) test -count=1 -tags integration,figures -v -run TestFigures ./test/browser | grep FIGURE | sed 's/.*FIGURE //'

.PHONY: page-shots
page-shots: ## run the browser tests and the tour of every screen, and keep their screenshots in results/page
	rm -rf '$(PAGE_SHOTS)'
	mkdir -p '$(PAGE_SHOTS)'
	TEST_PAGE_SHOTS=1 $(GO) test -tags integration,campaign -count=1 -timeout 1h -artifacts -outputdir '$(PAGE_SHOTS)' ./test/browser

.PHONY: screenshots
screenshots: ## take the screenshots of the documentation
	PLACED_SCREENSHOTS=$(CURDIR)/docs $(GO) test -tags integration -count=1 -run TestScreenshots ./test/browser

.PHONY: demo-animation
demo-animation: ## record docs/demo.gif from a run of placed demo
	TEST_ANIMATION=$(CURDIR)/docs/demo.gif $(GO) test -tags integration,figures -count=1 -run '^TestDemoAnimation$$' ./test/browser

.PHONY: cluster-animation
cluster-animation: ## record docs/cluster.gif from a run of placed demo --nodes 3
	TEST_ANIMATION=$(CURDIR)/docs/cluster.gif $(GO) test -tags integration,figures -count=1 -run '^TestClusterAnimation$$' ./test/browser

.PHONY: vuln
vuln: ## look for known vulnerabilities; VULNDB=file://... for a copy of the Go vulnerability database
	$(TOOL) govulncheck $(if $(VULNDB),-db $(VULNDB)) ./...

.PHONY: deps
deps: ## install what the tests need: Java 17, Maven, Chromium, Firefox, Node.js, nginx, Varnish, an ACME server, Python, shells, modules, Cassandra's jars
	.ci/deps

.PHONY: clean
clean: ## remove what was built, and .cache with the data of `make cassandra`
	rm -rf bin .cache results*.json results/page results/test
