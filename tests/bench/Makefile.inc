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
	tests/bench/turnload.c \
	tests/bench/udpnull.c \
	tests/bench/updload.c
dist_check_SCRIPTS += \
	tests/bench/run \
	tests/bench/run-block \
	tests/bench/run-builds \
	tests/bench/run-carrier \
	tests/bench/run-changes \
	tests/bench/run-cluster \
	tests/bench/run-console \
	tests/bench/run-country \
	tests/bench/run-flood \
	tests/bench/run-growth \
	tests/bench/run-lists \
	tests/bench/run-restart \
	tests/bench/run-restore \
	tests/bench/run-retention \
	tests/bench/run-secondary \
	tests/bench/run-soak \
	tests/bench/run-updates \
	tests/bench/smoke

# The figures of doc/reference/benchmarks.md, in its order and in one run.
bench: all
	$(MAKE) $(AM_MAKEFLAGS) bench-readme
	$(MAKE) $(AM_MAKEFLAGS) bench-carrier
	$(srcdir)/tests/bench/run-growth --builddir $(builddir) 1M 10M
	$(srcdir)/tests/bench/run-restore --builddir $(builddir)
	$(srcdir)/tests/bench/run-restart --builddir $(builddir)
	TMPDIR=/dev/shm $(srcdir)/tests/bench/run-retention --builddir $(builddir)
	$(srcdir)/tests/bench/run-secondary --builddir $(builddir) --ports 10000000 \
	    --skip knot,look-up,reset,churn
	$(srcdir)/tests/bench/run-country --builddir $(builddir)
	$(srcdir)/tests/bench/run-updates --builddir $(builddir) --only e164d
# The first two tables of doc/reference/benchmarks.md, which README.md sums up.
CLEANFILES += ratios-dns.md ratios-etcd.md
bench-readme: all
	rm -f ratios-dns.md ratios-etcd.md
	$(srcdir)/tests/bench/run --builddir $(builddir) --ratios ratios-dns.md
	$(srcdir)/tests/bench/run-secondary --builddir $(builddir) --skip look-up,reset,churn \
	    --ratios ratios-dns.md
	$(srcdir)/tests/bench/run-cluster --builddir $(builddir) --only allocation,distant \
	    --ratios ratios-etcd.md
	@cat ratios-dns.md && echo && cat ratios-etcd.md
bench-carrier: all
	$(srcdir)/tests/bench/run-carrier --builddir $(builddir)
bench-growth: all
	$(srcdir)/tests/bench/run-growth --builddir $(builddir)
bench-flood: all
	$(srcdir)/tests/bench/run-flood --builddir $(builddir)
bench-secondary: all
	$(srcdir)/tests/bench/run-secondary --builddir $(builddir)
bench-soak: all
	$(srcdir)/tests/bench/run-soak --builddir $(builddir)
.PHONY: bench bench-carrier bench-flood bench-growth bench-readme bench-secondary bench-soak
