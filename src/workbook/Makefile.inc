EXTRA_DIST += src/workbook/README.md

# e164-plan finds the modules relative to itself.
workbookdir = $(bindir)/../share/e164ctl
dist_workbook_DATA = src/workbook/e164_table.py src/workbook/e164_workbook.py

# e164d and e164ctl contain the text of e164_workbook.py.
nodist_src_libcsv_a_SOURCES = src/csv/workbook_program.c
CLEANFILES += src/csv/workbook_program.c
src/csv/workbook_program.c: src/workbook/e164_workbook.py
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
	    od -An -v -tu1 $(srcdir)/src/workbook/e164_workbook.py >$@.bytes && { \
	    echo '#include "csv/workbook_program.h"' && \
	    echo 'static const uint8_t text[] = {' && \
	    sed 's/[0-9][0-9]*/&,/g' $@.bytes && \
	    echo '};' && \
	    echo 'const struct blob workbook_program = { text, sizeof text };'; \
	    } >$@.new && rm $@.bytes && mv $@.new $@
