# Shared by the root Makefile and by every system's, which sets SYSTEM first.
ROOT := $(dir $(lastword $(MAKEFILE_LIST)))
comma := ,
quote := '
open := (
shell_word = '$(subst $(quote),$(quote)\$(quote)$(quote),$1)'
override RAFTPERF_ENV := $(shell realpath -ms -- $(call shell_word,$(or $(RAFTPERF_ENV),$(ROOT).env)))
export RAFTPERF_ENV
set_by = $(foreach v,$(.VARIABLES),$(if $(filter $1,$(firstword $(origin $v))),$v))

# Settings of Make. Its command line and .env change them; the environment does not, where
# BUILD, TIMEOUT or SEED may mean anything. SYSTEMS is the exception.
BUILD := build
JOBS := $(shell nproc)
SYSTEMS := $(SYSTEMS)
SOURCE :=
# A relative SOURCE starts where the command was typed, also with make -C.
source = $(call shell_word,$(shell $(ROOT)tools/source-build locate $(call shell_word,$(SOURCE)) $(call shell_word,$(PWD))))
TOOLCHAIN :=
TESTS := all
SUITES := build-asan build-tsan asan tsan fuzz instructions lint statistical
TERRAFORM := $(notdir $(shell command -v terraform || command -v tofu))
NODE1 :=
own := $(foreach i,1 2 3 4 5 6 7 8 9,NODE$i%) CLIENT% SSH_% FLEET FLEET_MANAGED # of a fleet
own := $(own) BUILD JOBS SYSTEMS SOURCE TESTS SUITES TOOLCHAIN WERROR TOPOLOGY TERRAFORM RAFTPERF_ENV $(call set_by,file override)
# tools/dotenv reads .env for Make and for the tool.
define newline


endef
own += newline
$(eval $(subst <end>,$(newline),$(shell $(ROOT)tools/dotenv $(call shell_word,$(RAFTPERF_ENV)) make)))

# Every other variable is an option of raftperf: RATE=5000 is --rate 5000. The tool knows which
# options a command has; RATE?=5000, from .env, is for those that have it.
in_env := $(filter-out $(own),$(call set_by,file))
option = $(call shell_word,$1$2=$($1))
# Make exports these, and compilers, package managers, Terraform and raftperf read them there.
exported := CC CXX CFLAGS CXXFLAGS CPPFLAGS LDFLAGS CMAKE_% CCACHE_% PKG_CONFIG% CARGO% RUST% GO% JAVA_% MAVEN_% \
  BRAFT_ROOT CONDA_% MAMBA_% DPKG_ROOT AWS_% TF_% CI_DIR GTEST_% RAFTPERF_% PATH LD_% HOME TMPDIR XDG_% LANG LC_% TZ NO_COLOR \
  %_PROXY %_proxy
typed := $(filter-out $(own) $(exported),$(call set_by,command))
given := $(foreach v,$(typed),$(call option,$v)) \
  $(foreach v,$(in_env),$(call option,$v,?))
OPTIONS := $(if $(strip $(given)),--make$(if $(word 2,$(MAKECMDGOALS)),-chain) $(strip $(given)))

# raftperf warns of what it cannot use. The other targets use only the variables that their Makefile names.
measuring := bench run provision push start init-cluster status logs client transfer-leader stop
ifeq ($(MAKELEVEL)$(filter $(measuring),$(MAKECMDGOALS)),0)
named := $(if $(filter results study validate test-rehearsal pictures,$(MAKECMDGOALS)),$(file <$(ROOT)Makefile)$(file <$(ROOT)validation/claims.mk))
$(foreach v,$(typed),$(if $(findstring $$($v),$(named))$(findstring $$$(open)$v:,$(named)),,\
  $(warning $v has no effect on make $(or $(MAKECMDGOALS),without a target))))
endif

# Any other target would silently use the released library, or whatever was built last.
ifeq ($(origin SOURCE)$(if $(SOURCE),, empty),command line)
ifeq ($(filter build bench deps mpi package,$(or $(MAKECMDGOALS),build)),)
$(error SOURCE has no effect on $(MAKECMDGOALS); use it with make build or make bench)
endif
endif

.NOTPARALLEL: # `push start client` is an order; builds use JOBS.
# From the root: there are results/, and what OUT names.
RAFTPERF = cd $(ROOT) && $(BUILD)/raftperf

# With a fleet in .env the targets act on its machines, else on a cluster here (docs/FLEET.md).
PLACE := $(if $(NODE1),--on fleet)

ifneq ($(SYSTEM),)
.PHONY: build help run provision push start init-cluster status logs client transfer-leader stop
## build             build the tool and this system (what make does without a target); SOURCE=DIR uses a checkout of its library
build:
	$(MAKE) -C $(ROOT) build SYSTEMS=$(SYSTEM)$(if $(SOURCE), SOURCE=$(source))
help:
	@echo 'make -C systems/$(SYSTEM) TARGET'; sed -n 's/^## /  /p' $(ROOT)common.mk
## run               start a cluster, measure it, stop it: make run RATE=5000, ON=fleet for the fleet
run:
	@$(RAFTPERF) run $(SYSTEM) $(OPTIONS)
## start, stop       a cluster on this machine, or on the fleet that .env describes
##                   a knob of the system is a variable too: make start PIPELINE=8
## status, logs      node states and the leader; the end of each node's log
## transfer-leader   move the leader: make transfer-leader LEADER=node1
start init-cluster status logs transfer-leader stop:
	@$(RAFTPERF) cluster $@ $(SYSTEM) $(PLACE) $(OPTIONS)
## client            measure the cluster that was started, with the options of run
# After an OVERLOADED or INVALID run, what follows, such as `stop`, is still done.
client:
	@$(RAFTPERF) cluster client $(SYSTEM) --accept-doubtful $(PLACE) $(OPTIONS)
## provision, push   on a fleet: install packages; upload the programs
provision push:
	@$(RAFTPERF) fleet $@ $(SYSTEM) $(OPTIONS)
endif
