# The documents are distributed and installed by pattern; mkdocs.yml lists them.
DOCUMENTS = *.md */*.md *.css *.yaml examples/* images/*
each_document = cd $(srcdir)/doc && for f in $(DOCUMENTS); do \
	test ! -f "$$f" || echo "$$f"; done
copy_documents = for f in `$(each_document)`; do \
	$(MKDIR_P) "$$to/`dirname $$f`" && \
	$(INSTALL_DATA) $(srcdir)/doc/$$f "$$to/$$f" || exit; done
dist-hook:
	@to="$(distdir)/doc"; $(copy_documents)
install-data-hook:
	@to="$(DESTDIR)$(docdir)"; $(copy_documents)
uninstall-hook:
	@for f in `$(each_document)`; do rm -f "$(DESTDIR)$(docdir)/$$f"; done

# The documentation site. Browsers run its search only over HTTP.
EXTRA_DIST += mkdocs.yml doc/gen/api-samples.yaml doc/gen/pictures \
	doc/gen/reference doc/gen/wrap
html-local:
	mkdocs build --strict -f $(srcdir)/mkdocs.yml -d $(abs_builddir)/html
	@cd html && rm -rf gen man Makefile.inc
	@echo 'To read it: python3 -m http.server -b 127.0.0.1 -d $(abs_builddir)/html'
mostlyclean-local:
	rm -rf html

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
	doc/gen/number_events.c \
	doc/gen/vocabulary.c
doc_gen_gen_CPPFLAGS = $(AM_CPPFLAGS) -iquote $(srcdir)
doc_gen_gen_LDADD = src/libconf.a src/libmodel.a src/libdns.a src/libbase.a $(SODIUM_LIBS)
noinst_PROGRAMS += doc/gen/embed
doc_gen_embed_LDADD = $(JANSSON_LIBS) $(YAML_LIBS) $(ZLIB_LIBS)
GENERATE = doc/gen/gen$(EXEEXT)
generate = $(AM_V_GEN)$(MKDIR_P) $(@D) && \
	$(GENERATE) $(srcdir)/$@.in >$@.new && mv $@.new $@

MANUALS = doc/man/e164d.8 doc/man/e164ctl.8 doc/man/e164d.conf.5
man_MANS = $(MANUALS)
dist_man_MANS = doc/man/e164-notify.8 doc/man/e164-plan.8
CLEANFILES += $(MANUALS)
EXTRA_DIST += doc/man/e164d.8.in doc/man/e164ctl.8.in doc/man/e164d.conf.5.in
doc/man/e164d.8: doc/man/e164d.8.in $(GENERATE)
	$(generate)
doc/man/e164ctl.8: doc/man/e164ctl.8.in $(GENERATE)
	$(generate)
doc/man/e164d.conf.5: doc/man/e164d.conf.5.in $(GENERATE)
	$(generate)

# Sample data, each file loaded by tests/system/imports/test_samples.py
EXTRA_DIST += zones/README.md zones/numbers.csv zones/2015550142.csv \
	zones/2015550142.zone zones/plan.zone
