# The front door. `make bench` measures, `make test` proves; everything else is below.
SYSTEM :=
include common.mk
chosen_systems := $(SYSTEMS)

# Tools and libraries are this machine's (system) or conda-forge's (conda): docs/INSTALLING.md.
conda_manager := $(or $(shell command -v micromamba || command -v mamba || command -v conda),$(MAMBA_EXE),$(CONDA_EXE),$(shell command -v pixi))
platform := $(shell . $(DPKG_ROOT)/etc/os-release 2>/dev/null && echo $$ID-$$VERSION_ID)
has_conda := $(wildcard $(BUILD)/conda)
prefers_system := $(or $(wildcard $(BUILD)/CMakeCache.txt),$(filter debian-12 debian-13,$(platform)),$(if $(conda_manager),,yes))
toolchain := $(or $(TOOLCHAIN),$(if $(has_conda),conda),$(if $(prefers_system),system,conda))
ifeq ($(toolchain),conda)
install = tools/conda-environment '$(conda_manager)' $(abspath $(BUILD))
export PATH := $(abspath $(BUILD))/conda/bin:$(PATH)
export CMAKE_TOOLCHAIN_FILE := $(abspath $(BUILD))/conda/toolchain.cmake
default_note := $(if $(SYSTEMS),,conda-forge has no libraft$(comma) so the default system is etcd-raft)
SYSTEMS := $(or $(SYSTEMS),etcd-raft)
else ifeq ($(toolchain),system)
install = $(if $(has_conda),$(error $(BUILD) uses conda; choose another directory: BUILD=build-system))tools/install-packages
SYSTEMS := $(or $(SYSTEMS),libraft)
else
$(error TOOLCHAIN=$(TOOLCHAIN): use conda or system)
endif

systems := $(subst $(comma), ,$(SYSTEMS))
every_system := $(patsubst systems/%/system.toml,%,$(wildcard systems/*/system.toml))
.DEFAULT_GOAL := help
.PHONY: help bench study test test-long test-all test-root test-stress test-deep test-release test-rehearsal test-debian-13 test-conda test-arm64 mpi deps-mpi deps-package deps deps-test build results results-page reference lint package dist plan deploy destroy env node-rtt microbench pictures aws-charts tidy-all format clean

help:
	@sed -n 's/^## //p' Makefile

## make bench        install what is missing, build, selftest, measure SYSTEMS (libraft)
bench: build
	@$(RAFTPERF) bench $(systems) $(OPTIONS)

## make study        measure Aeron, braft and openraft as the published study did, and write it up; resumes (docs/AWS.md)
study:
	@$(MAKE) --no-print-directory build SYSTEMS='$(or $(chosen_systems),aeron$(comma)openraft$(if $(BRAFT_ROOT),$(comma)braft))'
	@node tools/study/main.mjs $(BUILD)/raftperf $(if $(NODE1),--topology $(call shell_word,$(or $(FLEET),fleet))) \
	  $(if $(chosen_systems),--systems $(call shell_word,$(chosen_systems))) $(if $(OUT),--out $(call shell_word,$(OUT))) \
	  $(if $(PLAN),--plan $(call shell_word,$(PLAN))) $(if $(RATE),--rate $(call shell_word,$(RATE)))

## make results      measure docs/RESULTS.md for SYSTEMS, or only its SECTIONS; resumes
## make results-page generate its tables from docs/results/
results: SECTIONS :=
results: MACHINE :=
if_section = $(if $(filter $1,$(subst $(comma), ,$(or $(SECTIONS),$1))),$2)
results: build
	@$(call if_section,generator,$(install) peers)
	@$(call if_section,verdicts,$(MAKE) --no-print-directory build SYSTEMS=libraft$(comma)etcd-raft$(comma)etcd$(comma)zookeeper)
	@$(call if_section,history,$(MAKE) --no-print-directory build SYSTEMS=libraft)
	$(call if_section,generator,cmake --build $(BUILD) -j $(JOBS) --target raftperf-microbench)
	node validation/results/main.mjs $(BUILD)/raftperf $(systems) $(SECTIONS:%=--sections %) $(MACHINE:%=--machine %)
results-page: build
	RAFTPERF=$(BUILD)/raftperf node validation/results/main.mjs

## make validate     check a claim of docs/VALIDATION.md on this machine; without CLAIM=NAME, list them
-include validation/claims.mk

## make test         unit, scenario and end-to-end tests of the tool and of SYSTEMS
## make test-long    also the tests that take long
## make test-all     also every other system, the fleet, Terraform and the report in a browser
## make test-root    with sudo, the tests that the last run skipped
## make test-stress  the end-to-end tests of make test, five times beside a CPU hog
## make test-deep    sanitizers, fuzzers, instruction counts, linters, statistical tests; needs an idle machine
suites = node tests/runner/main.mjs --build $(BUILD) --jobs $(JOBS) --systems '$(SYSTEMS)' \
  --tests $(TESTS) $1; status=$$?; cat $(BUILD)/summary.txt; exit $$status
test test-long test-stress:
	@$(install) build test-core $(systems)
	@$(call suites,$(or $(word 2,$(subst -, ,$@)),core))
test-all:
	@$(install) build test $(every_system)
	@$(call suites,all)
test-root: TESTS := skipped
test-root:
	@$(call suites,root)
test-deep:
	@$(install) build $(if $(filter-out instructions lint-servers,$(SUITES)),test-core deep,$(SUITES)) \
	  $(if $(filter statistical,$(SUITES)),test etcd zookeeper)
	@$(call suites,$(SUITES))

## make test-release    as root, the Debian package, the image, the archive and test-rehearsal, on empty machines
test-release:
	@.ci/run release

## make test-rehearsal  with sudo, the AWS recipe on a local fleet of empty Debian 12 machines
test-rehearsal: IMAGE :=
test-rehearsal:
	@$(install) test-core fleet
	@$(MAKE) --no-print-directory build SYSTEMS=aeron,openraft,etcd
	$(if $(filter 0,$(shell id -u)),,sudo -E) tests/fleet/rehearse $(BUILD) $(IMAGE)

## make test-debian-13  as root, make bench and make test on an empty Debian 13
test-debian-13:
	@.ci/debian-13 '$(SYSTEMS)'

## make test-conda   as root, the same through conda-forge, for a user without sudo or compiler
test-conda:
	@.ci/conda '$(filter-out libraft,$(SYSTEMS))'

## make test-arm64   as root, cross-compile with gcc 11 and run the unit tests under qemu-user
test-arm64:
	@.ci/arm64 $(TESTS)

## make build        build/raftperf, the stub and the servers of SYSTEMS; with SOURCE=DIR, against that checkout of the library
# Without SOURCE, every server that was built against a checkout gets its released library again.
build: deps
	@tools/stage Configuring $(BUILD)/configure.log cmake --preset release -B $(BUILD) \
	  $(if $(SOURCE),-DRAFTPERF_SOURCE=$(source) -DRAFTPERF_SOURCE_SYSTEMS=$(systems))
	@tools/stage "Building raftperf and $(SYSTEMS)" $(BUILD)/build.log \
	  env GLIBC_TUNABLES=glibc.malloc.hugetlb=1 \
	  cmake --build $(BUILD) -j $(JOBS) --target all $(systems:%=system-%) \
	  $(if $(SOURCE),,$$(tools/source-build targets $(BUILD))) -- -k 0
	$(if $(SOURCE),@tools/source-build keep $(source) $(BUILD) $(systems))

## make mpi          make build, with Open MPI for --client-hosts
mpi: deps-mpi build
deps-mpi:
	@$(install) mpi

## make package      build/raftperf_*.deb: the tool with the servers of SYSTEMS, for apt install
package: deps-package build
	cmake --build $(BUILD) --target example && cmake --build $(BUILD) --target package

## make dist         an archive of the tool and the servers of SYSTEMS, for any x86-64 Linux; needs conda
ifeq ($(toolchain),conda)
dist: build
	@$(install) dist
	@node tools/dist/main.mjs $(BUILD)
else
dist:
	@$(MAKE) --no-print-directory dist TOOLCHAIN=conda BUILD=$(BUILD)-dist
endif

## make deps         install the packages that SYSTEMS need, with apt or with TOOLCHAIN=conda
deps:
	$(if $(SOURCE),@tools/source-build check $(source) $(systems))
	$(if $(default_note),@echo '$(default_note)')
	@$(install) build $(systems)
deps-package:
	@$(install) package
deps-test:
	@$(install) build test

## make deploy       a fleet on AWS; plan shows it, destroy ends it (docs/AWS.md)
terraform = $(or $(TERRAFORM),$(error neither terraform nor tofu is in PATH; install one, or set TERRAFORM=FILE)) -chdir=deploy
# A failed init leaves deploy/.terraform behind, and the two programs install providers separately.
initialized := deploy/.terraform/initialized-$(notdir $(TERRAFORM))
# The topology is that of the fleet that runs, unless TOPOLOGY=multi_az or single_az says otherwise.
TOPOLOGY = $(or $(filter multi_az single_az,$(shell $(terraform) output -raw topology 2>&1)),multi_az)
# Region and account are always those of the fleet that runs, as the names of its resources have
# them: elsewhere Terraform would find nothing of it, and forget it.
place = $(shell $(terraform) state pull 2>/dev/null | sed -n \
  's/.*"arn:aws[^:]*:ec2:\([^:]*\):\([0-9][0-9]*\):.*/-var=region=\1 -var=account=\2/p' | head -n 1)
# The fleet runs the programs that are built here, and its images are x86-64.
architecture = $(shell uname -m)
check_architecture = $(if $(filter x86_64,$(architecture)),,$(error this machine is $(architecture), but the fleet is x86_64 \
  and could not run its programs; deploy from an x86-64 machine))
plan deploy destroy: $(initialized)
plan:
	$(check_architecture)
	$(terraform) plan -var-file=$(TOPOLOGY).tfvars $(place)
deploy:
	$(check_architecture)
	$(terraform) apply -var-file=$(TOPOLOGY).tfvars $(place)
destroy:
	$(terraform) destroy -var-file=$(TOPOLOGY).tfvars $(place)
	$(if $(filter local,$(FLEET)),,tools/dotenv "$$RAFTPERF_ENV" fleet </dev/null)
	@$(terraform) apply -refresh-only -auto-approve -var-file=$(TOPOLOGY).tfvars $(place) \
	  -var=look_for_leftovers=true >/dev/null && \
	  echo "Machines of any fleet that AWS still has there: $$($(terraform) output -raw machines_left)"
## make env          write the fleet's addresses to .env; node-rtt measures its round trips (docs/AWS.md)
env:
	@fleet=$$($(terraform) output -raw env); case $$fleet in FLEET=*) ;; \
	  *) echo "Terraform knows of no fleet; make deploy makes one" >&2; exit 1 ;; esac; \
	  printf '%s\n' "$$fleet" FLEET_MANAGED=1 | tools/dotenv "$$RAFTPERF_ENV" fleet && \
	  echo "$$RAFTPERF_ENV has the fleet now:" && echo "$$fleet"
node-rtt:
	@tools/node-rtt
$(initialized):
	@rm -f deploy/.terraform/initialized-*
	$(terraform) init -input=false
	@mkdir -p $(@D) && touch $@

## make microbench   the load generator's cost per operation, as ratios in one run
microbench: build
	cmake --build $(BUILD) -j $(JOBS) --target raftperf-microbench && $(BUILD)/raftperf-microbench

## make pictures     the picture of README.md, from the report of its example run: make pictures OUT=results/NAME
## make aws-charts   the charts of docs/AWS.md
aws-charts: build
	$(RAFTPERF) report sweep/published --charts $(BUILD)/aws-charts -o $(BUILD)/picture.html >/dev/null
	for system in aeron braft openraft; do cp $(BUILD)/aws-charts/system-$$system.svg docs/charts/aws-$$system.svg; done
pictures: build deps-test
	$(RAFTPERF) report $(or $(OUT),results) -o $(BUILD)/picture.html
	chromium --headless $(if $(filter 0,$(shell id -u)),--no-sandbox) --hide-scrollbars --window-size=960,826 \
	  --timeout=5000 --force-device-scale-factor=1.5 --screenshot=docs/charts/report.png $(BUILD)/picture.html

## make reference    generate docs/COMMANDS.md, FINDINGS.md, DESCRIPTIONS.md and the lists of systems
reference: build
	node validation/system_lists.mjs
	$(RAFTPERF) manual --markdown >docs/COMMANDS.md
	cmake --build $(BUILD) --target findings-reference && $(BUILD)/findings-reference >docs/FINDINGS.md
	cmake --build $(BUILD) --target description-reference && $(BUILD)/description-reference >docs/DESCRIPTIONS.md

## make lint         lint every file that tools/lint/exempt.txt does not list
lint: build
	@$(install) deep
	node tools/lint/lint.mjs --build $(BUILD)

## make tidy-all     clang-tidy on every file but tests and benchmarks
tidy-all: build
	node tools/lint/lint.mjs --build $(BUILD) $$(git ls-files '*.h' '*.cc' ':!tests' ':!*_test.*' ':!*_bench.cc')

## make format       clang-format on every file
format:
	clang-format -i $$(git ls-files '*.h' '*.cc')

clean:
	rm -rf build build-dist build-asan build-tsan build-fuzz
