# Checks of raftperf's own claims, for `make validate CLAIM=NAME`. They need an idle machine.
claims := $(shell sed -n 's/^\#: \([a-z]*\).*/\1/p' validation/claims.mk)
.PHONY: validate $(claims:%=validate-%)

validate: $(addprefix validate-,$(filter $(claims),$(CLAIM)))
	@$(if $(and $(CLAIM),$(if $(filter-out $(claims),$(CLAIM)),,known)),:,\
	  echo 'make validate CLAIM=NAME, with one of these:' && sed -n 's/^#: /  /p' validation/claims.mk $(if $(CLAIM),&& false))

#: causes     how often a run names the right cause of a stall
validate-causes:
	@$(MAKE) --no-print-directory build SYSTEMS=libraft,etcd,zookeeper
	node validation/causes.mjs $(BUILD)/raftperf

#: kubernetes KUBERNETES=DIRECTORY  the kubernetes workload against a real control plane
validate-kubernetes:
	@$(MAKE) --no-print-directory build SYSTEMS=etcd
	node validation/kubernetes.mjs $(BUILD)/raftperf $(KUBERNETES)

#: streams    after make test: the cost of watches and ranges, against etcd's benchmark in PATH
validate-streams:
	node validation/streams.mjs $(BUILD)

#: rate       whether a long run sustains the rate that bench prints, and misses 1.5 times as much; BASELINE=PROGRAM adds an older raftperf
validate-rate:
	@$(MAKE) --no-print-directory build SYSTEMS=libraft,etcd-raft,hashicorp-raft,raft-rs,sofajraft
	node validation/planned_rate.mjs $(BUILD)/raftperf $(BASELINE:%=--baseline %)

#: comparison whether the comparisons of bench agree with each other
validate-comparison:
	@$(MAKE) --no-print-directory build SYSTEMS=libraft,openraft,aeron,etcd
	node validation/comparison.mjs $(BUILD)/raftperf

#: ratios     whether the ranking of bench holds in plain runs of 15 s; resumes; QUICK=1
#: gate       whether ab --margin 10% passes a copy, and no slower build, also if resting helps it; resumes; QUICK=1
validate-ratios: libraries := libraft etcd-raft openraft raft-rs hashicorp-raft dragonboat $(if $(BRAFT_ROOT),braft) aeron sofajraft ratis
validate-ratios: folder := $(abspath $(BUILD))/bench-ratios$(if $(filter-out 0,$(QUICK)),-quick)
validate-ratios:
	@$(MAKE) --no-print-directory build SYSTEMS='$(libraries)'
	cmake --build $(BUILD) -j $(JOBS) --target raftperf-slice-lengths
	test -e $(folder)/bench/figures.json || { rm -rf $(folder) && $(RAFTPERF) bench $(libraries) --quick \
	  $(if $(filter-out 0,$(QUICK)),,--warmup auto --measure 1s --within 3m) --out $(folder)/bench; }
	$(BUILD)/raftperf-slice-lengths $(folder)/bench $(folder)/plain $(if $(filter-out 0,$(QUICK)),1 3s,4 auto) $(libraries)
validate-gate:
	node validation/gate.mjs $(BUILD)$(if $(filter-out 0,$(QUICK)), --quick)

#: knobs      whether one knob makes a library of SYSTEMS over 25 % faster; resumes; QUICK=1; DEPLOYMENT=zones
#: shares     whose CPU time a saturated leader of SYSTEMS spends; resumes; QUICK=1
#: handover   whether a rolling restart of SYSTEMS interrupts them for under 0.2 s
validate-knobs validate-shares validate-handover: build
	$(if $(findstring shares,$@),@$(install) perf)
	node validation/$(@:validate-%=%).mjs $(BUILD)/raftperf $(systems)$(DEPLOYMENT:%= --deployment %)$(if $(filter-out 0,$(QUICK)), --quick)

#: store      whether the puts of SYSTEMS reach 0.8 of their appends; BASELINE=PROGRAM compares the appends with an older raftperf's; resumes; QUICK=1
validate-store: build
	node validation/store.mjs $(BUILD)/raftperf $(systems)$(BASELINE:%= --baseline %)$(if $(filter-out 0,$(QUICK)), --quick)

#: groups     whether the cost of an idle Raft group of SYSTEMS repeats within 15 %; resumes; QUICK=1
validate-groups: build
	node validation/groups.mjs $(BUILD)/raftperf $(systems)$(if $(filter-out 0,$(QUICK)), --quick)

#: branch     whether a library with a delay of 1 ms is reported as worse, and a copy is not; resumes; QUICK=1
validate-branch:
	node validation/branch.mjs $(BUILD)$(if $(filter-out 0,$(QUICK)), --quick)

#: diagnosis  BASELINE=PROGRAM  the cost of the diagnosis, against an older raftperf
validate-diagnosis: build
	node validation/diagnosis_cost.mjs $(BUILD)/raftperf $(BASELINE)
	@$(MAKE) --no-print-directory build SYSTEMS=etcd
	PATH=$(abspath $(BUILD)):$$PATH node validation/diagnosis_cost.mjs $(BUILD)/raftperf $(BASELINE) --system etcd

#: disk       whether machine --dir agrees with fio on the disk of DIR (the build directory)
validate-disk: DIR := $(BUILD)
validate-disk: build
	@$(install) disk
	node validation/disk.mjs $(BUILD)/raftperf --dir $(DIR)

#: build      BASELINE=COMMIT  the time of a first build, against that of another commit; resumes
validate-build: PAIRS := 1
validate-build: deps
	node validation/build_time.mjs $(BASELINE) --pairs $(PAIRS) --build $(BUILD)
