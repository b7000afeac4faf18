# Entry point for developers.  Each target first installs missing packages (packaging/debian-packages).
BUILD   ?= build
DESTDIR ?=
STAGE    = $(abspath $(BUILD))/stage
PYTHON   = /usr/bin/python3
SEEDS   ?= 20000
SUITE   ?= $(shell sed -n s/^VERSION_CODENAME=//p /etc/os-release)
RELEASE ?= 4453622e
PARHELION_CACHE ?= /var/cache/parhelion-tests
COMPILE  = ninja -C $(BUILD) --quiet
JOBS     = $(shell nproc)
OPTIMIZE = 1
PYTEST   = $(PYTHON) -B -m pytest -q -rfEs -p no:cacheprovider
export BUILD SUITE PARHELION_CACHE

.NOTPARALLEL:
.PHONY: announce-demo announce-check check-fresh check-oldest check-arm64 deb-trixie whole recipes
.PHONY: check-servers coverage configure product check-source check-programs servers costs releases axe-core deb-of-release sim-release
.PHONY: all build deps stage demo lint fuzz check check-unit check-changed check-release stage-trixie check-agents check-upgrade check-loaded check-long check-web screenshots check-import conformance install asan asan-check deb deb-check rpm rpm-check sim sim-long sim-operations sim-cfs model mutants bench-month bench-failover bench-peers bench-agents bench-idle bench-jobs bench-writes bench-manager bench-calm bench-scale bench-scale-lab bench-pmf bench-dispatch bench-cfs bench-storage bench-replicas bench-page chaos chaos-storm chaos-replicas live vm clean

all: build

# -O1 compiles in two thirds of the time of -O2.  What is measured or installed gets -O2, as the packages do.
bench-% install: BUILD = build-optimized
bench-% install: OPTIMIZE = 2

announce-demo:
	@echo "make demo takes about 4 minutes on two cores, with its packages and the build; later runs take half a minute."

announce-check:
	@echo "make check takes about 10 minutes on two cores, and a few more the first time, for its packages and the build of the tests."

deps:
	@packaging/install-deps

%-packages:
	@packaging/install-deps $@

configure: deps
	@test -f $(BUILD)/build.ninja || meson setup $(BUILD) -Doptimization=$(OPTIMIZE) $(MESON_ARGS) >$(BUILD).log 2>&1 || { cat $(BUILD).log; exit 1; }
	@ninja -C $(BUILD) build.ninja >$(BUILD).log 2>&1 || { cat $(BUILD).log; exit 1; }

build: configure test-packages
	@$(COMPILE)

# A complete installation in $(STAGE).  The simulated machines of clusterlab use its /usr/cluster.
# "product" builds only that; "stage" also builds the tests.
stage: build product
product: configure
	@$(COMPILE) $$(tools/installed-targets $(BUILD))
	@DESTDIR=$(STAGE) meson install -C $(BUILD) --quiet --no-rebuild

# Three simulated machines keep a web server available.  KEEP=1 leaves them running; LOG=1 shows how long each step took.
demo: COMPILE = tools/build-with-progress $(BUILD)
demo: announce-demo product
	@$(PYTHON) $(BUILD)/tools/lab/demo.py $(STAGE) $(if $(KEEP),--keep) $(if $(LOG),--log)

# Formatters and linters, for the files that are newer than release 0.1.0.  Clean results are cached in $(PARHELION_CACHE)/lint.
lint: build
	@packaging/install-deps lint-packages
	@$(PYTHON) -B tests/lint/lint.py $(BUILD)

# Unit tests, simulator, checks of the source tree, and the cluster tests with real daemons.
check: announce-check stage check-packages
	@$(PYTHON) -B tests/run.py $(BUILD)

# The same while stress-ng loads all processors: no test may depend on an idle machine.
check-loaded: stage check-packages
	@$(PYTHON) -B tests/run.py $(BUILD) --loaded

# Only the tests in C, and the checks of the source tree.
check-unit: build
	@$(PYTHON) -B tests/run.py $(BUILD) --no-cluster

check-source check-programs: build
	@$(PYTHON) -B tests/run.py $(BUILD) --$(@:check-%=%)

# The other versions of servers that the long tests use.  Fetching them can take longer than the time limit of a test.
servers: long-packages
	@packaging/fresh-debian trixie postgresql pgbackrest >/dev/null
	@for package in $(if $(shell command -v micromamba),seaweedfs postgresql=15 postgresql=17 postgresql=18); do tools/lab/conda-tree $$package >/dev/null || exit; done

# Twenty servers of Debian under real clients: those with data must be bound to their node.  check-servers [SECONDS=300]
check-servers: product
	@$(PYTHON) -B tests/servers.py $(STAGE) $(SECONDS)

# Also runs the tests that take long (two minutes of chaos, thousands of tags, all kinds of quorum devices), and 20,000 seeds of the simulator.
# TESTS=FILES runs only these files; so it does for check-agents, check-upgrade, check-web and vm.
check-long: stage check-packages long-packages servers
ifdef TESTS
	@LONG=1 PYTEST_DEBUG_TEMPROOT=/dev/shm $(PYTEST) --timeout=900 $(TESTS)
else
	@$(BUILD)/tests/sim/sim -n 20000 -j $(JOBS)
	@LONG=1 $(PYTHON) -B tests/run.py $(BUILD)
endif

# All long suites, file by file.  It keeps the results, and goes on where it stopped: check-release [MINUTES=60] [SUITES="deb live"] [WITHOUT=vm].
check-release:
	@$(PYTHON) -B tests/long_suites.py $(if $(MINUTES),--minutes '$(MINUTES)') $(WITHOUT:%=--without '%') $(SUITES:%='%')

# The same for the parts that have changed since a commit; the default is the upstream branch, else HEAD: check-changed [SINCE=COMMIT].
check-changed: SINCE ?= $(shell git rev-parse -q --verify @{upstream} 2>/dev/null || echo HEAD)
check-changed:
	@$(PYTHON) -B tests/long_suites.py --since "$(SINCE)" $(if $(MINUTES),--minutes '$(MINUTES)') $(WITHOUT:%=--without '%') $(SUITES:%='%')

# Writes the times of the last runs to tests/costs.txt.
costs:
	@$(PYTHON) -B tests/long_suites.py --write-costs

# The jobs of each long suite.
jobs.long    = $(wildcard tests/harness/test_*.py tests/conformance/test_*.py tests/cluster/test_*.py)
jobs.live    = $(patsubst tests/systemd/story_%.py,%,$(wildcard tests/systemd/story_*.py))
jobs.agents  = $(addprefix tests/cluster/,$(shell grep -o '^test_[^ ]*' tests/debian-13.txt))
jobs-of-%:
	@echo $(or $(jobs.$*),$(wildcard tests/$*/test_*.py))

stage-trixie: deb-packages
	@packaging/in-debian trixie agents-packages make -o deps product BUILD=build-trixie

# Builds the tree on Debian 13, and runs the long tests of agents and databases with its servers and OCF agents.
check-agents: TESTS ?= $(jobs.agents)
check-agents: stage-trixie servers
	@LONG=1 BUILD=build-trixie packaging/in-debian trixie agents-packages $(PYTEST) $(if $(word 2,$(filter %.py,$(TESTS))),-n 4 --dist loadfile) \
		--timeout=600 $(TESTS)

releases: deps
	@for said in tests/releases/*/said.json.gz; do \
		tests/upgrade/build-release $$(basename $${said%/*}) $${RELEASES:-$(PARHELION_CACHE)/releases} || exit; \
	done

# Builds the releases from the git history, upgrades the last one node by node and back, and the others while they are stopped.
check-upgrade: stage check-packages long-packages
	@LONG=1 $(PYTEST) --timeout=1200 $(or $(TESTS),tests/upgrade)

# Chromium uses the page of the manager on simulated machines.  The screenshots are in $(BUILD)/screenshots.
check-web: stage web-packages axe-core
	@LONG=1 $(PYTEST) --timeout=300 $(or $(TESTS),tests/web)

axe-core: $(BUILD)/axe-core/axe.min.js
$(BUILD)/axe-core/axe.min.js: packaging/npm-files
	@packaging/npm-files axe-core $(@D)

# Renews the pictures of the README.
screenshots: check-web
	@cp $(patsubst %,$(BUILD)/screenshots/%.png,overview timeline whatif) docs/screenshots

# Compares "cluster import" with Pacemaker on the examples of "Clusters from Scratch", and on the files or directories in CIBS.  After
# "apt-get source pacemaker", its directory cts/scheduler/xml has 800 of them.
check-import: stage
	@packaging/install-deps import-packages
	@tests/pacemaker/from-scratch $(BUILD)/from-scratch
	@$(PYTHON) tests/pacemaker/compare.py $(STAGE) $(BUILD)/from-scratch $(CIBS)

# Runs the test of each statement of the Sun Cluster documents.  The last line counts the rows by their verdict.
conformance: stage
	@packaging/install-deps long-packages
	@$(PYTHON) -B tests/conformance/statements.py $(BUILD)

install: build
	@DESTDIR=$(if $(DESTDIR),$(abspath $(DESTDIR))) meson install -C $(BUILD) --quiet

# Builds Debian packages in $(BUILD)/deb, and checks them with lintian.  They are for the Debian of this host, or for SUITE=trixie.
deb: deps
	@packaging/install-deps deb-packages
	@packaging/make-deb $(BUILD)/deb

# Installs the packages in a fresh Debian in a directory, tries the commands, upgrades and purges the packages.
deb-check: deb
	@packaging/deb-check $(BUILD)

# Builds the packages for RHEL and SUSE in $(BUILD)/rpm, with the rpm of Debian.  On those systems run packaging/make-rpm.
rpm: deps
	@packaging/install-deps rpm-packages
	@packaging/make-rpm $(BUILD)/rpm $(if $(filter nocheck,$(DEB_BUILD_OPTIONS)),--nocheck)

# Inspects these packages, and installs, uses and removes them on simulated machines.
rpm-check: rpm stage
	@LONG=1 $(PYTEST) --timeout=600 tests/rpm

# What clients lose in an ordinary month, relative to the peers and to the least possible.  Takes about 90 minutes.
# A second table, "health", shows what they lose when a server is ill or only busy, or disks stall.  It takes about 80 minutes more.
# bench-month [ROWS="postgresql parhelion pause"] [EACH=1]: only these services, systems and kinds of events; a line for each pause.
# bench-month ROWS=month, ROWS="health parhelion", ROWS="alone overload", ROWS="disks-hang nginx": only this table, system or case.
bench-month: stage long-packages
	@PYTHONPATH=bench:$(BUILD)/tools/lab $(PYTHON) -B -m month $(if $(EACH),--each) $(STAGE) $(ROWS)

# How long a client gets no answer after a switch, a killed server and a lost machine, relative to the unavoidable minimum.
# bench-failover [RUNS=5] [TAKEOVER_MS=220]
bench-failover: stage
	@$(PYTHON) bench/failover.py $(STAGE) $(RUNS)
	@PYTHONPATH=$(BUILD)/tools/lab $(PYTHON) -B bench/second_fault.py $(STAGE) $(RUNS)

# The same for Pacemaker and keepalived, relative to Parhelion.  Prints the packages that it needs.  Takes about ten minutes.
bench-peers: stage
	@packaging/install-deps peer-packages
	@$(PYTHON) bench/peers.py $(STAGE) $(RUNS)
	@$(PYTHON) bench/routed.py $(STAGE) $(RUNS)
	@$(PYTHON) -B bench/waiting.py $(STAGE) $(RUNS)

# The switch-over of PostgreSQL and nginx by the same OCF agents, under Pacemaker and under Parhelion: bench-agents [RUNS=7].
bench-agents: stage
	@$(PYTHON) bench/agents.py $(STAGE) $(RUNS)

# The processor time of an idle node, relative to corosync alone; then with a database, the short token, and ten services: bench-idle [SECONDS=60].
bench-idle: stage
	@$(PYTHON) bench/idle.py $(STAGE) $(SECONDS)
	@$(PYTHON) -B bench/idle_services.py $(STAGE) $(SECONDS)

# The processor time of 100 jobs, relative to 10: bench-jobs [MINUTES=2].
bench-jobs: stage
	@$(PYTHON) -B bench/jobs.py $(STAGE) $(MINUTES)

# What it costs a busy server that the kernel reports where it writes: bench-writes [SECONDS=20].
bench-writes: stage
	@$(PYTHON) -B bench/writes.py $(STAGE) $(SECONDS)

# What 200 browsers that watch the manager cost clusterd: bench-manager [SECONDS=20].
bench-manager: stage
	@$(PYTHON) bench/manager.py $(STAGE) $(SECONDS)

# CPU, memory, disk and fork load, packet loss and flapping links: no healthy node may panic, and no service may move.
# Then links and machines are away for a while: no node may reboot.  Takes two hours, most of it for the row one-long.
# bench-calm [SECONDS=60] [TIMES=20] [ROWS=load,all,one,one-long,disk,failfastd]
bench-calm: stage
	@$(PYTHON) bench/calm.py $(STAGE) $(SECONDS) $(if $(TIMES),--times $(TIMES)) $(if $(ROWS),--rows $(ROWS))

# The cost of many groups in the cluster software, relative to a tenth of them: bench-scale [GROUPS=1000] [NODES=8].
bench-scale: build
	@$(BUILD)/bench/bench-scale $(or $(GROUPS),1000) $(or $(NODES),8)

# The same with real daemons, also relative to the last release and to the bare methods; then against Pacemaker, and clusters of 8 and 16 nodes.
# bench-scale-lab [GROUPS=2000] [ROUNDS=1] [PARTS="commands release pacemaker nodes"]; the part "all" adds the commands without a goal.
bench-scale-lab: PARTS ?= commands release pacemaker nodes
bench-scale-lab: stage
	@packaging/install-deps long-packages
	@$(if $(filter commands release all,$(PARTS)),$(PYTHON) -B bench/scale_lab.py $(STAGE) --groups $(or $(GROUPS),2000) \
		--rounds $(or $(ROUNDS),1) $(if $(filter release,$(PARTS)),--release $(RELEASE)) $(if $(filter all,$(PARTS)),--all))
	@$(if $(filter pacemaker,$(PARTS)),$(PYTHON) -B bench/scale_pacemaker.py $(STAGE) 200 $(or $(ROUNDS),1))
	@$(if $(filter nodes,$(PARTS)),$(PYTHON) -B bench/scale_nodes.py $(STAGE))

# The speed of a scalable service, relative to a direct connection, and to HAProxy if it is installed; then the cost of the gate.
# bench-dispatch [ROUNDS=5].
bench-dispatch: stage
	@$(PYTHON) bench/dispatch.py $(STAGE) $(ROUNDS)

# The speed of the cluster file system, relative to its disk, and to GlusterFS if it is installed; then the pause when its primary crashes.
# bench-cfs [ROUNDS=3] [CRASHES=10]
bench-cfs: stage
	@$(PYTHON) bench/cfs.py $(BUILD) $(ROUNDS)
	@$(PYTHON) -B bench/cfs_profile.py $(BUILD)
	@$(PYTHON) -B bench/cfs_directory.py $(BUILD)
	@$(PYTHON) bench/cfs_failover.py $(STAGE) $(CRASHES)

# PostgreSQL on a file system of SUNW.HAStoragePlus, relative to the same one without a cluster: bench-storage [ROUNDS=20].
bench-storage: stage
	@$(PYTHON) bench/storage.py $(STAGE) $(ROUNDS)

# A replicated PostgreSQL, relative to Patroni and to replication without a manager: bench-replicas [ROUNDS=7].
bench-replicas: stage long-packages
	@packaging/install-deps peer-packages
	@$(PYTHON) -B bench/replicas.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/pooler.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/archive.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/slots.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/database_upgrade.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/sites.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/load_balancer.py $(STAGE) $(ROUNDS)
	@$(PYTHON) -B bench/handover.py $(STAGE) $(ROUNDS)

# The size and the delays of the page of the manager, relative to their budgets: bench-page [ROUNDS=9].
bench-page: stage
	@packaging/install-deps web-packages
	@$(PYTHON) -B bench/page.py $(STAGE) $(ROUNDS)

# The cost of monitoring a process with pmfd, relative to runit and to a simple fork and wait: bench-pmf [TAGS=2000].
bench-pmf: build
	@$(PYTHON) bench/pmf.py $(BUILD) $(TAGS)

# Random faults in one cluster with all kinds of services: chaos MINUTES=60 [SEED=s] [FAULTS=a,b]; see tests/chaos/README.md.
chaos: stage
	@packaging/install-deps long-packages
	@$(PYTHON) tests/chaos/whole_cluster.py $(BUILD) --minutes $(or $(MINUTES),2) $(if $(SEED),--seed $(SEED)) $(if $(FAULTS),--faults '$(FAULTS)')

# Fast, overlapping faults of the membership: chaos-storm MINUTES=10 [SEED=s] [NODES=n] [RESOURCES=300] [PARKING=no].
chaos-storm: stage
	@$(PYTHON) tests/chaos/chaos.py $(BUILD) --minutes $(or $(MINUTES),2) $(if $(filter no,$(PARKING)),--no-parking) $(if $(SEED),--seed $(SEED)) $(if $(NODES),--nodes $(NODES)) \
		$(if $(RESOURCES),--resources $(RESOURCES))

# Random faults and users in each replicated database: chaos-replicas [ENGINE=mariadb] [COUNT=500] [SEED=s] [DURABILITY=ALWAYS] [TAKEOVER_MS=2000]
# [SITES=2,2,1 [ROUND_TRIP_MS=2]].
chaos-replicas: stage
	@packaging/install-deps long-packages
	@for engine in $(or $(ENGINE),postgresql mariadb); do \
		$(PYTHON) -B tests/chaos/replicas.py $(BUILD) --engine $$engine $(if $(COUNT),--faults $(COUNT)) $(if $(SEED),--seed $(SEED)) \
			$(if $(DURABILITY),--durability $(DURABILITY)) $(if $(TAKEOVER_MS),--takeover-ms $(TAKEOVER_MS)) \
			$(if $(SITES),--sites $(SITES) --round-trip-ms $(or $(ROUND_TRIP_MS),2)) || exit; \
	done

# Installs the packages on fresh systems that boot with systemd, types the manual, and upgrades the last release: live [SUITE=trixie] [STORIES=upgrade].
# RUST=1 takes rust-coreutils and sudo-rs; use it with SUITE=forky.
live: deb $(if $(filter upgrade,$(or $(STORIES),upgrade)),deb-of-release) live-packages
	@$(PYTHON) -B tests/systemd/live.py $(BUILD) $(PARHELION_CACHE)/deb-$(SUITE)-$(RELEASE) $(STORIES)

deb-of-release: deps deb-packages
	@packaging/make-deb $(PARHELION_CACHE)/deb-$(SUITE)-$(RELEASE) $(RELEASE) >/dev/null

# Virtual machines with Debian's kernel: disks, SCSI reservations, a watchdog, LVM, DRBD, the cluster file system.
vm: stage vm-packages
	@lacking=$$($(PYTHON) -B tests/vm/vm.py); if [ "$$lacking" ]; then echo "skipped: $$lacking"; else \
		$(PYTEST) $(or $(TESTS),tests/vm); fi

deb-trixie: deps deb-packages
	@SUITE=trixie packaging/make-deb $(BUILD)/deb-trixie >/dev/null

# One story on three virtual machines with Debian 13: its kernel, systemd, AppArmor, and a VLAN on a bond.
whole: deb-trixie whole-packages
	@$(PYTHON) -B tests/whole/whole.py networks $(BUILD)/deb-trixie $(BUILD)/whole

# Types docs/recipes.md on two virtual machines with Debian 12.  Real clients find their data after a move, a power cut, a reinstall and a roll.
recipes: deps deb-packages whole-packages
	@SUITE=bookworm packaging/make-deb $(BUILD)/deb-bookworm >/dev/null
	@$(PYTHON) -B tests/whole/whole.py recipes $(BUILD)/deb-bookworm $(BUILD)/recipes

# "make demo", "make deb" and "make check" on a fresh Debian: check-fresh [SUITE=trixie|forky] [AGAIN=1].
check-fresh: deb-packages
	@tests/systems/readme-commands $(BUILD) $(SUITE)

# Compiles with the headers of RHEL 9, and with those of the oldest libraries that the build accepts.  Needs micromamba.
check-oldest: build
	@$(PYTHON) -B tests/systems/oldest.py $(BUILD)

# Builds for arm64, and runs the tests in C under qemu-user.
check-arm64: deb-packages
	@tests/systems/arm64

# A separate build with address and undefined-behaviour sanitizers.  Optimized, it would compile four times as long, and gcc would warn about its own temporaries.
asan:
	@$(MAKE) --no-print-directory build BUILD=build-asan MESON_ARGS="$(MESON_ARGS) -Db_sanitize=address,undefined -Db_lundef=false -Doptimization=0"

asan-check: asan
	@$(PYTHON) -B tests/run.py build-asan --programs

# Prints the share of the lines of each wing that "make check" runs: coverage [OF=check-long].
coverage: COUNTING = -fprofile-instr-generate=$(abspath build-coverage)/counters/%m%c.profraw
coverage: deps coverage-packages
	@$(PYTHON) -B tests/line_coverage.py build-coverage --reset
	@CC=clang-22 CFLAGS="$(COUNTING) -fcoverage-mapping -mllvm -runtime-counter-relocation -Qunused-arguments" \
		$(MAKE) --no-print-directory build BUILD=build-coverage MESON_ARGS="-Ddebug=false -Doptimization=0"
	@$(MAKE) --no-print-directory $(or $(OF),check) BUILD=build-coverage; \
		status=$$?; $(PYTHON) -B tests/line_coverage.py build-coverage && exit $$status

# Runs each fuzzer for about a second with a fixed seed, or searches for longer: fuzz [SECONDS=300] [TARGETS="wal binlog"].
fuzz: deps fuzz-packages
	@$(PYTHON) -B tests/fuzz/run.py build-fuzz $(TARGETS) $(if $(SECONDS),--seconds $(SECONDS))

# Simulates whole clusters with random faults.  Prints the number of seeds per second, and a command to repeat each failure.
sim: build
	@$(BUILD)/tests/sim/sim -n $(SEEDS) -j $(JOBS)

# What a release needs.  A change to a core needs "make sim".
sim-release: build
	@$(BUILD)/tests/sim/sim -n 2000 -j $(JOBS)

sim-long: build
	@$(BUILD)/tests/sim/sim -n 1000000 -j $(JOBS)

# Each operation of a database gets each fault after each effect, and meets each other operation.  This seed has a database.
# Then a roll gets a power cut after each effect.
sim-operations: build
	@$(BUILD)/tests/sim/sim -n 1 -s 204 -o
	@$(BUILD)/tests/sim/sim -n 1 -s 62 -r

# The same for the cluster file system: programs on several nodes, the server, a disk that loses power.
sim-cfs: build
	@$(BUILD)/tests/sim-cfs/sim-cfs -n $(SEEDS) -j $(JOBS)

# Searches all possible runs of small clusters for an error in a protocol; see tests/model/README.md.  Needs up to 5 GB.
model: build
	@$(BUILD)/tests/model/clean-model --long
	@$(BUILD)/tests/model/commits-model --long
	@$(BUILD)/tests/model/records-model --long
	@GLIBC_TUNABLES=glibc.malloc.hugetlb=1 $(BUILD)/tests/model/replicas-model --long
	@GLIBC_TUNABLES=glibc.malloc.hugetlb=1 $(BUILD)/tests/model/lease-model --long

# Inserts one error at a time into the cores, and checks whether the unit tests or the simulator notice it.  Takes up to an hour.
mutants: deps
	@$(PYTHON) tests/mutants/run.py --results tests/mutants/results.md

clean:
	rm -rf build build-arm64 build-arm64.log build-asan build-coverage build-fuzz build-optimized build-optimized.log build-trixie build.log build-coverage.log build-asan.log build-trixie.log
