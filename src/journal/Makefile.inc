noinst_LIBRARIES += src/libjournal.a
src_libjournal_a_SOURCES = \
	src/journal/append.c \
	src/journal/archive.c \
	src/journal/chunk.c \
	src/journal/index.c \
	src/journal/internal.h \
	src/journal/journal.c \
	src/journal/journal.h \
	src/journal/layout.c \
	src/journal/layout.h \
	src/journal/mark.c \
	src/journal/open.c \
	src/journal/recovery.c \
	src/journal/renew.c \
	src/journal/scan.c \
	src/journal/segment.c \
	src/journal/skip.c \
	src/journal/slot_read.c \
	src/journal/zstd_file.c \
	src/journal/zstd_file.h
