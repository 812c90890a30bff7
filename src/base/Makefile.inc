EXTRA_DIST += src/base/README.md

noinst_LIBRARIES += src/libbase.a
src_libbase_a_SOURCES = \
	src/base/arena.c \
	src/base/arena.h \
	src/base/bytes.h \
	src/base/check.h \
	src/base/check_fail.c \
	src/base/compiler.h \
	src/base/compress.c \
	src/base/compress.h \
	src/base/counter.c \
	src/base/counter.h \
	src/base/encoding.c \
	src/base/encoding.h \
	src/base/endpoint.c \
	src/base/endpoint.h \
	src/base/fold.c \
	src/base/fold.h \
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
	src/base/rfc3339.c \
	src/base/rfc3339.h \
	src/base/shell.c \
	src/base/shell.h \
	src/base/status.c \
	src/base/status.def \
	src/base/status.h \
	src/base/text.c \
	src/base/text.h \
	src/base/time_zone.c \
	src/base/time_zone.h \
	src/base/xalloc.c \
	src/base/xalloc.h

noinst_LIBRARIES += src/libsys.a
src_libsys_a_SOURCES = \
	src/base/sys/clock.c \
	src/base/sys/clock.h \
	src/base/sys/disk_space.c \
	src/base/sys/disk_space.h \
	src/base/sys/dump.c \
	src/base/sys/dump.h \
	src/base/sys/duration.c \
	src/base/sys/duration.h \
	src/base/sys/fd_exhaustion.c \
	src/base/sys/fd_exhaustion.h \
	src/base/sys/file.c \
	src/base/sys/file.h \
	src/base/sys/log.c \
	src/base/sys/log.def \
	src/base/sys/log.h \
	src/base/sys/log_limit.h \
	src/base/sys/log_line.c \
	src/base/sys/log_line.h \
	src/base/sys/memory.c \
	src/base/sys/memory.h \
	src/base/sys/parallel_sync.c \
	src/base/sys/parallel_sync.h \
	src/base/sys/thread.c \
	src/base/sys/thread.h \
	src/base/sys/tls.c \
	src/base/sys/tls.h \
	src/base/sys/work_queue.c \
	src/base/sys/work_queue.h
