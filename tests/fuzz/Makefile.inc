# Fuzz entries: <name>.c defines LLVMFuzzerTestOneInput. With --enable-fuzz
# (clang) they are libFuzzer programs, which make check-fuzz runs.
# Without it tests/fuzz/replay.c runs them over their corpus in make check.
FUZZ_ENTRIES = \
	tests/fuzz/fuzz_changeset \
	tests/fuzz/fuzz_csv \
	tests/fuzz/fuzz_forward \
	tests/fuzz/fuzz_journal \
	tests/fuzz/fuzz_key_file \
	tests/fuzz/fuzz_link \
	tests/fuzz/fuzz_message \
	tests/fuzz/fuzz_name \
	tests/fuzz/fuzz_naptr \
	tests/fuzz/fuzz_notify \
	tests/fuzz/fuzz_pack \
	tests/fuzz/fuzz_paxos \
	tests/fuzz/fuzz_peer \
	tests/fuzz/fuzz_raw \
	tests/fuzz/fuzz_query \
	tests/fuzz/fuzz_request \
	tests/fuzz/fuzz_restore \
	tests/fuzz/fuzz_routes \
	tests/fuzz/fuzz_conf \
	tests/fuzz/fuzz_tcp \
	tests/fuzz/fuzz_tsig \
	tests/fuzz/fuzz_update \
	tests/fuzz/fuzz_snapshot \
	tests/fuzz/fuzz_stored \
	tests/fuzz/fuzz_stories \
	tests/fuzz/fuzz_zone
FUZZ_COMMON = tests/fuzz/fuzz.h
check_PROGRAMS += $(FUZZ_ENTRIES)
EXTRA_DIST += tests/fuzz/replay.c tests/fuzz/corpus tests/fuzz/coverage \
	tests/fuzz/coverage.def

# Measure the coverage of the corpora, in a build of its own: doc/internals/fuzzing.md.
fuzz-coverage:
	CC='$(CC)' $(srcdir)/tests/fuzz/coverage \
	    --builddir $(abs_builddir)/coverage $(ENTRIES)
.PHONY: fuzz-coverage
if FUZZ
FUZZ_LINK = $(AM_LDFLAGS) -fsanitize=fuzzer

# Fuzz each entry briefly, with make -j several at a time. Its log, its new
# inputs and an input that fails stay in tests/fuzz/found.
FUZZ_SECONDS = 20
FUZZ_RUNS = $(FUZZ_ENTRIES:=.run)
check-fuzz: $(FUZZ_RUNS)
$(FUZZ_RUNS): $(FUZZ_ENTRIES)
	@program=$(@:.run=); entry=$${program##*/fuzz_}; found=tests/fuzz/found/$$entry; \
	$(MKDIR_P) $$found; \
	if $$program -max_total_time=$(FUZZ_SECONDS) -timeout=60 -detect_leaks=0 \
	    -artifact_prefix=$$found- $$found $(srcdir)/tests/fuzz/corpus/$$entry \
	    >$$found.log 2>&1; then \
		echo "ok $$entry"; \
	else \
		echo "not ok $$entry"; tail -n 20 $$found.log; exit 1; \
	fi
else
FUZZ_LINK = $(AM_LDFLAGS)
FUZZ_COMMON += tests/fuzz/replay.c
TESTS += $(FUZZ_ENTRIES)
endif
FUZZ_INTAKE = tests/fuzz/import_input.c tests/fuzz/import_input.h \
	$(FUZZ_COMMON)

tests_fuzz_fuzz_changeset_SOURCES = tests/fuzz/fuzz_changeset.c $(FUZZ_COMMON)
tests_fuzz_fuzz_changeset_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_name_SOURCES = tests/fuzz/fuzz_name.c $(FUZZ_COMMON)
tests_fuzz_fuzz_name_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_request_SOURCES = tests/fuzz/fuzz_request.c $(FUZZ_COMMON)
tests_fuzz_fuzz_request_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_update_SOURCES = tests/fuzz/fuzz_update.c $(FUZZ_COMMON)
tests_fuzz_fuzz_update_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_query_SOURCES = tests/fuzz/fuzz_query.c tests/fuzz/fixture.c \
	tests/fuzz/fixture.h $(FUZZ_COMMON)
tests_fuzz_fuzz_query_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_notify_SOURCES = tests/fuzz/fuzz_notify.c \
	tests/fuzz/fixture.c tests/fuzz/fixture.h $(FUZZ_COMMON)
tests_fuzz_fuzz_notify_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_pack_SOURCES = tests/fuzz/fuzz_pack.c $(PACKER) \
	tests/fuzz/fixture.c tests/fuzz/fixture.h $(FUZZ_COMMON)
tests_fuzz_fuzz_pack_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_message_SOURCES = tests/fuzz/fuzz_message.c $(FUZZ_COMMON)
tests_fuzz_fuzz_message_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_tsig_SOURCES = tests/fuzz/fuzz_tsig.c $(FUZZ_COMMON)
tests_fuzz_fuzz_tsig_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_key_file_SOURCES = tests/fuzz/fuzz_key_file.c $(FUZZ_COMMON)
tests_fuzz_fuzz_key_file_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_csv_SOURCES = tests/fuzz/fuzz_csv.c $(FUZZ_INTAKE)
tests_fuzz_fuzz_csv_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_raw_SOURCES = tests/fuzz/fuzz_raw.c $(FUZZ_INTAKE)
tests_fuzz_fuzz_raw_LDFLAGS = $(FUZZ_LINK)

# ldns takes several 64 KiB for a record
tests_fuzz_fuzz_zone_SOURCES = tests/fuzz/fuzz_zone.c $(FUZZ_INTAKE)
tests_fuzz_fuzz_zone_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=4000
tests_fuzz_fuzz_zone_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_conf_SOURCES = tests/fuzz/fuzz_conf.c $(FUZZ_COMMON)
tests_fuzz_fuzz_conf_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_journal_SOURCES = tests/fuzz/fuzz_journal.c $(FUZZ_COMMON)
tests_fuzz_fuzz_journal_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=6000
tests_fuzz_fuzz_journal_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_naptr_SOURCES = tests/fuzz/fuzz_naptr.c $(FUZZ_COMMON)
tests_fuzz_fuzz_naptr_LDFLAGS = $(FUZZ_LINK)


# a system call for every few bytes
tests_fuzz_fuzz_tcp_SOURCES = tests/fuzz/fuzz_tcp.c tests/fuzz/fixture.c \
	tests/fuzz/fixture.h $(FUZZ_COMMON)
tests_fuzz_fuzz_tcp_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=3000
tests_fuzz_fuzz_tcp_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_peer_SOURCES = tests/fuzz/fuzz_peer.c $(FUZZ_COMMON)
tests_fuzz_fuzz_peer_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_paxos_SOURCES = tests/fuzz/fuzz_paxos.c $(FUZZ_COMMON)
tests_fuzz_fuzz_paxos_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_forward_SOURCES = tests/fuzz/fuzz_forward.c $(FIXTURE) \
	$(FUZZ_COMMON)
tests_fuzz_fuzz_forward_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=2000
tests_fuzz_fuzz_forward_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_restore_SOURCES = tests/fuzz/fuzz_restore.c $(FIXTURE) \
	$(FUZZ_COMMON)
tests_fuzz_fuzz_restore_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=2000
tests_fuzz_fuzz_restore_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_snapshot_SOURCES = tests/fuzz/fuzz_snapshot.c $(FUZZ_COMMON)
tests_fuzz_fuzz_snapshot_LDFLAGS = $(FUZZ_LINK)

# an input is hundreds of queries
tests_fuzz_fuzz_stored_SOURCES = tests/fuzz/fuzz_stored.c $(FUZZ_COMMON)
tests_fuzz_fuzz_stored_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=2000
tests_fuzz_fuzz_stored_LDFLAGS = $(FUZZ_LINK)

# an input is hundreds of requests
tests_fuzz_fuzz_stories_SOURCES = tests/fuzz/fuzz_stories.c tests/fuzz/story.h \
	tests/fuzz/story_registrar.c tests/fuzz/story_requests.c tests/fuzz/story_words.c \
	$(FIXTURE) $(FUZZ_COMMON)
tests_fuzz_fuzz_stories_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=1100
tests_fuzz_fuzz_stories_LDFLAGS = $(FUZZ_LINK)

tests_fuzz_fuzz_link_SOURCES = tests/fuzz/fuzz_link.c $(FUZZ_COMMON)
tests_fuzz_fuzz_link_LDFLAGS = $(FUZZ_LINK)

# an input is dozens of calls
tests_fuzz_fuzz_routes_SOURCES = tests/fuzz/fuzz_routes.c tests/fuzz/calls.c \
	tests/fuzz/calls.h $(FUZZ_COMMON)
tests_fuzz_fuzz_routes_CPPFLAGS = $(AM_CPPFLAGS) -DREPLAY_VARIANTS=200
tests_fuzz_fuzz_routes_LDFLAGS = $(FUZZ_LINK) -Wl,--wrap=hasher_create \
	-Wl,--wrap=hasher_run,--wrap=http_wait,--wrap=serving_stop \
	-Wl,--wrap=priority_lower
