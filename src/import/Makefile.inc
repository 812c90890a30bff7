EXTRA_DIST += src/import/README.md

noinst_LIBRARIES += src/libimport.a
src_libimport_a_SOURCES = \
	src/import/adoption.c \
	src/import/adoption.h \
	src/import/earlier_file.c \
	src/import/earlier_file.h \
	src/import/foreign_lrns.c \
	src/import/foreign_lrns.h \
	src/import/gone_entries.c \
	src/import/gone_entries.h \
	src/import/guard.c \
	src/import/guard.h \
	src/import/import.h \
	src/import/inner_blocks.c \
	src/import/inner_blocks.h \
	src/import/list_diff.c \
	src/import/list_diff.h \
	src/import/marks.c \
	src/import/marks.h \
	src/import/offset_cache.c \
	src/import/offset_cache.h \
	src/import/ordinary.c \
	src/import/outside_data.c \
	src/import/outside_data.h \
	src/import/pace.c \
	src/import/pace.h \
	src/import/plan_run.c \
	src/import/plan_run.h \
	src/import/planner.c \
	src/import/planner.h \
	src/import/report.c \
	src/import/rows.c \
	src/import/sandbox.c \
	src/import/sandbox.h \
	src/import/send.c \
	src/import/sheet.c \
	src/import/sheet_names.c \
	src/import/sheet_names.h \
	src/import/sheet_plan.c \
	src/import/sheet_plan.h \
	src/import/spool.c \
	src/import/spool.h \
	src/import/star_row.c \
	src/import/star_row.h \
	src/import/step.c \
	src/import/step.h \
	src/import/sync.c \
	src/import/target.c \
	src/import/target.h \
	src/import/zone_row.c \
	src/import/zone_row.h
