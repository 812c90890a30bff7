noinst_LIBRARIES += src/libzonefile.a
src_libzonefile_a_SOURCES = \
	src/zonefile/carriers.c \
	src/zonefile/carriers.h \
	src/zonefile/copies.c \
	src/zonefile/copies.h \
	src/zonefile/csv.def \
	src/zonefile/csv.h \
	src/zonefile/csv_read.c \
	src/zonefile/csv_write.c \
	src/zonefile/entry.c \
	src/zonefile/entry.h \
	src/zonefile/file_names.c \
	src/zonefile/file_names.h \
	src/zonefile/import_file.c \
	src/zonefile/import_file.h \
	src/zonefile/psv.c \
	src/zonefile/psv.h \
	src/zonefile/rdata_text.c \
	src/zonefile/rdata_text.h \
	src/zonefile/row.c \
	src/zonefile/row.h \
	src/zonefile/sip.c \
	src/zonefile/sip.h \
	src/zonefile/source.c \
	src/zonefile/source.h \
	src/zonefile/subject.c \
	src/zonefile/subject.h \
	src/zonefile/table.c \
	src/zonefile/table.h \
	src/zonefile/zone_read.c \
	src/zonefile/zone_read.h \
	src/zonefile/zone_write.c \
	src/zonefile/zone_write.h
