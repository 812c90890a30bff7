# Whole clusters in one process, seeded: doc/internals/simulator.md.
SIM_SOURCES = \
	tests/sim/client.c tests/sim/client.h tests/sim/counter.def \
	tests/sim/disk.c tests/sim/disk.h \
	tests/sim/fault.c tests/sim/fault.h tests/sim/heal.c \
	tests/sim/holding.c tests/sim/holding.h \
	tests/sim/journal_disk.c tests/sim/journal_disk.h \
	tests/sim/liar.c \
	tests/sim/network.c tests/sim/network.h \
	tests/sim/site.c tests/sim/site.h tests/sim/site_rules.c \
	tests/sim/site_life.c \
	tests/sim/op.c tests/sim/op.h tests/sim/plan.c tests/sim/plan.h \
	tests/sim/injected_bug.def tests/sim/injected_bug.h \
	tests/sim/runs.c tests/sim/runs.h tests/sim/shrink.c tests/sim/shrink.h \
	tests/sim/trace.c \
	tests/sim/truth.c tests/sim/truth.h \
	tests/sim/value.c tests/sim/value.h \
	tests/sim/world.c tests/sim/world.h \
	tests/sim/zone.c tests/sim/zone.h $(FIXTURE) tests/unit/storage/journal/crashing.c \
	tests/unit/storage/journal/crashing.h

check_PROGRAMS += tests/sim/run tests/sim/mistakes
TESTS += tests/sim/run tests/sim/mistakes
tests_sim_run_SOURCES = tests/sim/run.c $(SIM_SOURCES)

# With a copy of the consensus core that can be told to make mistakes.
tests_sim_mistakes_SOURCES = tests/sim/mistakes.c $(SIM_SOURCES) \
	$(src_libpaxos_a_SOURCES)
tests_sim_mistakes_CPPFLAGS = $(AM_CPPFLAGS) \
	-include $(srcdir)/tests/sim/injected_bug.h
