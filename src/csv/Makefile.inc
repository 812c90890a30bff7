EXTRA_DIST += src/csv/README.md

noinst_LIBRARIES += src/libcsv.a
src_libcsv_a_SOURCES = \
	src/csv/carrier_codes.c \
	src/csv/carrier_codes.h \
	src/csv/cell.c \
	src/csv/cell.h \
	src/csv/clean.c \
	src/csv/clean.h \
	src/csv/column_map.c \
	src/csv/column_map.h \
	src/csv/csv.h \
	src/csv/csv_header.c \
	src/csv/csv_read.c \
	src/csv/csv_sample.c \
	src/csv/csv_write.c \
	src/csv/csv_write.h \
	src/csv/date_spelling.c \
	src/csv/date_spelling.h \
	src/csv/fields.c \
	src/csv/fields.h \
	src/csv/heading.c \
	src/csv/heading.h \
	src/csv/list.c \
	src/csv/list.h \
	src/csv/note.c \
	src/csv/note.h \
	src/csv/raw.c \
	src/csv/raw.h \
	src/csv/row.c \
	src/csv/row.h \
	src/csv/source.c \
	src/csv/source.h \
	src/csv/subject_index.c \
	src/csv/subject_index.h \
	src/csv/table.c \
	src/csv/table.h \
	src/csv/typed.c \
	src/csv/typed.h \
	src/csv/values.c \
	src/csv/values.h \
	src/csv/workbook.c \
	src/csv/workbook.h
