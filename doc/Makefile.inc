EXTRA_DIST += doc/architecture.md doc/consensus.md doc/disk-format.md \
	doc/api.md doc/csv.md doc/openapi.yaml doc/dnssec.md \
	doc/fuzzing.md doc/invariants.md doc/monitoring.md doc/operations.md \
	doc/peer-protocol.md doc/rfc-map.md doc/scaling.md doc/security.md \
	doc/history.md doc/reading.md doc/simulator.md doc/subscribers.md doc/update.md \
	doc/console.md doc/console.png doc/dashboard.png doc/https.md \
	doc/migration.md doc/porting.md doc/words.md

# Manual pages and shell completion: doc/gen puts what the tables of settings,
# commands and counters say into templates, at build time.
noinst_PROGRAMS += doc/gen/gen
doc_gen_gen_SOURCES = \
	doc/gen/commands.c \
	doc/gen/completion.c \
	doc/gen/conf.c \
	doc/gen/explained.c \
	doc/gen/gen.h \
	doc/gen/main.c \
	doc/gen/mdoc.c \
	doc/gen/number_events.c
doc_gen_gen_CPPFLAGS = $(AM_CPPFLAGS) -iquote $(srcdir)
doc_gen_gen_LDADD = src/libconf.a src/libbase.a
noinst_PROGRAMS += doc/gen/embed
doc_gen_embed_LDADD = $(JANSSON_LIBS) $(YAML_LIBS) $(ZLIB_LIBS)
GENERATE = doc/gen/gen$(EXEEXT)
generate = $(AM_V_GEN)$(MKDIR_P) $(@D) && \
	$(GENERATE) $(srcdir)/$@.in >$@.new && mv $@.new $@

MANUALS = doc/e164d.8 doc/e164ctl.8 doc/e164d.conf.5
man_MANS = $(MANUALS)
dist_man_MANS = doc/e164-notify.8 doc/e164-plan.8
CLEANFILES += $(MANUALS)
EXTRA_DIST += doc/e164d.8.in doc/e164ctl.8.in doc/e164d.conf.5.in
doc/e164d.8: doc/e164d.8.in $(GENERATE)
	$(generate)
doc/e164ctl.8: doc/e164ctl.8.in $(GENERATE)
	$(generate)
doc/e164d.conf.5: doc/e164d.conf.5.in $(GENERATE)
	$(generate)

# Sample data, each file loaded by tests/system/test_samples.py
EXTRA_DIST += zones/README.md zones/numbers.csv zones/2015926696.csv \
	zones/2015926696.zone zones/plan.zone

EXTRA_DIST += \
	doc/decisions/0001-engine-is-a-layer.md \
	doc/decisions/0002-readers-announce-slots.md \
	doc/decisions/0003-store-only-what-was-written.md \
	doc/decisions/0004-serial-outside-the-record.md \
	doc/decisions/0005-private-environment.md \
	doc/decisions/0006-mark-holds-last-record.md \
	doc/decisions/0008-import-asks-the-registry.md \
	doc/decisions/0009-own-code-that-stays.md \
	doc/decisions/0010-plain-udp-sockets.md \
	doc/decisions/README.md
