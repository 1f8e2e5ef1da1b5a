# Short names for the commands in CONTRIBUTING.md. mc itself needs only Go.

.PHONY: help check test test-long acceptance cluster examples bench ozone lint update ci long fuzz

help: ## list these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-11s %s\n", $$1, $$2 }' Makefile

check: ## search the specs of the four reports; it finds their bugs, and so fails
	go run ./cmd/mc check

test: ## run a sample of the tests
	go test ./...

test-long: ## run all cases, and large state spaces
	MC_LONG=1 go test -timeout 2h ./...

acceptance: ## run the program in scripts, pages and a browser
	go test -C test/acceptance -timeout 1h

cluster: ## test the search on many machines
	go test -C cluster

examples: ## check the model of etcd's Raft library
	go test -C examples ./etcdraft/...

bench: ## measure ratios of time and memory
	go test -C test/bench -bench . ./cliffs

ozone: ## replay counterexamples on released jars
	test/ozone/run --quick

lint: ## run golangci-lint
	.ci/lint

update: ## renew the quoted output, tables and pictures
	go test -C test/acceptance -timeout 1h -update

ci: ## run the gate
	.ci/run

long: ## run the tests that are too slow for the gate
	.ci/long

fuzz: ## try random inputs
	.ci/fuzz
