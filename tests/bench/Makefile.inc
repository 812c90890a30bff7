# Benchmarks against other servers; they build their own tools.
EXTRA_DIST += \
	tests/bench/bench_fixture.py \
	tests/bench/cnam.h \
	tests/bench/country.py \
	tests/bench/dnsload.c \
	tests/bench/etcdload.c \
	tests/bench/gen_csv.c \
	tests/bench/gen_queries.c \
	tests/bench/gen_zone.c \
	tests/bench/heapcount.c \
	tests/bench/numgen.h \
	tests/bench/replay.c \
	tests/bench/signloop.c \
	tests/bench/turnload.c \
	tests/bench/udpnull.c \
	tests/bench/updload.c
dist_check_SCRIPTS += tests/bench/run tests/bench/resume tests/bench/run-updates \
	tests/bench/run-transfers tests/bench/run-events \
	tests/bench/run-console tests/bench/run-cluster tests/bench/run-block \
	tests/bench/run-builds \
	tests/bench/run-country tests/bench/run-dnssec \
	tests/bench/run-retention \
	tests/bench/run-restart tests/bench/run-soak tests/bench/run-growth \
	tests/bench/run-orders tests/bench/run-flood tests/bench/run-lists \
	tests/bench/run-restore

# The cost of the image alone.
EXTRA_PROGRAMS += tests/bench/bench_image
tests_bench_bench_image_SOURCES = tests/bench/bench_image.c
bench-image: tests/bench/bench_image
	tests/bench/bench_image

bench: all
	$(srcdir)/tests/bench/run-country --builddir $(builddir)
	$(srcdir)/tests/bench/run-cluster --builddir $(builddir) --only idle
	$(srcdir)/tests/bench/run-block --builddir $(builddir)
	$(srcdir)/tests/bench/run-updates --builddir $(builddir)
	$(srcdir)/tests/bench/run-updates --builddir $(builddir) --only tmpfs
	$(srcdir)/tests/bench/run-growth --builddir $(builddir)
	$(srcdir)/tests/bench/run-flood --builddir $(builddir)
	$(srcdir)/tests/bench/run-lists --builddir $(builddir)
	$(srcdir)/tests/bench/run-restore --builddir $(builddir)
	$(srcdir)/tests/bench/run-orders --builddir $(builddir)
	$(srcdir)/tests/bench/run-restart --builddir $(builddir)
	$(srcdir)/tests/bench/run-retention --builddir $(builddir)
	$(srcdir)/tests/bench/run-events --builddir $(builddir)
	$(srcdir)/tests/bench/run-transfers --builddir $(builddir)
	$(srcdir)/tests/bench/run-dnssec --builddir $(builddir)
	$(MAKE) $(AM_MAKEFLAGS) bench-readme
# The table of README.md.
CLEANFILES += ratios.md
bench-readme: all
	rm -f ratios.md
	$(srcdir)/tests/bench/run --builddir $(builddir) --ratios ratios.md
	$(srcdir)/tests/bench/run-cluster --builddir $(builddir) --only allocation,distant --ratios ratios.md
	@cat ratios.md
bench-growth: all
	$(srcdir)/tests/bench/run-growth --builddir $(builddir)
bench-flood: all
	$(srcdir)/tests/bench/run-flood --builddir $(builddir)
bench-country: all
	$(srcdir)/tests/bench/run-country --builddir $(builddir)
bench-dnssec: all
	$(srcdir)/tests/bench/run-dnssec --builddir $(builddir)
bench-cluster: all
	$(srcdir)/tests/bench/run-cluster --builddir $(builddir)
bench-updates: all
	$(srcdir)/tests/bench/run-updates --builddir $(builddir)
bench-transfers: all
	$(srcdir)/tests/bench/run-transfers --builddir $(builddir)
bench-soak: all
	$(srcdir)/tests/bench/run-soak --builddir $(builddir)
.PHONY: bench bench-country bench-dnssec bench-cluster bench-image bench-soak \
	bench-growth bench-flood bench-readme bench-transfers bench-updates

EXTRA_PROGRAMS += tests/bench/bench_store
tests_bench_bench_store_SOURCES = tests/bench/bench_store.c

# The cost of an answer alone.
EXTRA_PROGRAMS += tests/bench/bench_query
tests_bench_bench_query_SOURCES = tests/bench/bench_query.c
bench-query: tests/bench/bench_query
	tests/bench/bench_query
.PHONY: bench-query

# The journal and the store by themselves.
EXTRA_PROGRAMS += tests/bench/bench_journal
tests_bench_bench_journal_SOURCES = tests/bench/bench_journal.c

# The cost of validation alone.
EXTRA_PROGRAMS += tests/bench/bench_rules
tests_bench_bench_rules_SOURCES = tests/bench/bench_rules.c \
	tests/unit/rules/fake_view.c tests/unit/rules/fake_view.h \
	tests/unit/rules/fixture.c tests/unit/rules/fixture.h
bench-rules: tests/bench/bench_rules
	tests/bench/bench_rules
.PHONY: bench-rules

# The cost of a signature alone.
EXTRA_PROGRAMS += tests/bench/bench_tsig
tests_bench_bench_tsig_SOURCES = tests/bench/bench_tsig.c
bench-tsig: tests/bench/bench_tsig
	tests/bench/bench_tsig
.PHONY: bench-tsig

# The channel between registrars by itself.
EXTRA_PROGRAMS += tests/bench/bench_peers
tests_bench_bench_peers_SOURCES = tests/bench/bench_peers.c \
	tests/unit/cluster/peer_end.c tests/unit/cluster/peer_end.h
bench-peers: tests/bench/bench_peers
	tests/bench/bench_peers
.PHONY: bench-peers
