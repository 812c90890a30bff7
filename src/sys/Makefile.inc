noinst_LIBRARIES += src/libsys.a
src_libsys_a_SOURCES = \
	src/sys/clock.c \
	src/sys/clock.h \
	src/sys/fd_exhaustion.c \
	src/sys/fd_exhaustion.h \
	src/sys/file.c \
	src/sys/file.h \
	src/sys/log.c \
	src/sys/log.def \
	src/sys/log.h \
	src/sys/log_limit.h \
	src/sys/log_line.c \
	src/sys/log_line.h \
	src/sys/memory.c \
	src/sys/memory.h \
	src/sys/parallel_sync.c \
	src/sys/parallel_sync.h \
	src/sys/span.c \
	src/sys/span.h \
	src/sys/thread.c \
	src/sys/thread.h \
	src/sys/tls.c \
	src/sys/tls.h \
	src/sys/work_queue.c \
	src/sys/work_queue.h
