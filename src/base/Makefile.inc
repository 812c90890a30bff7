noinst_LIBRARIES += src/libbase.a
src_libbase_a_SOURCES = \
	src/base/arena.c \
	src/base/arena.h \
	src/base/bytes.h \
	src/base/check.h \
	src/base/check_fail.c \
	src/base/compiler.h \
	src/base/counter.c \
	src/base/counter.h \
	src/base/hash.h \
	src/base/list_sort.c \
	src/base/list_sort.h \
	src/base/mac.c \
	src/base/mac.def \
	src/base/mac.h \
	src/base/quick_hash.c \
	src/base/quick_hash.h \
	src/base/reason.c \
	src/base/reason.h \
	src/base/status.c \
	src/base/status.def \
	src/base/status.h \
	src/base/text.c \
	src/base/text.h \
	src/base/xalloc.c \
	src/base/xalloc.h
