noinst_LIBRARIES += src/libserver.a
src_libserver_a_SOURCES = \
	src/server/hooks.c \
	src/server/hooks.h \
	src/server/internal.h \
	src/server/periodic_jobs.c \
	src/server/periodic_jobs.h \
	src/server/query_thread.c \
	src/server/query_thread.h \
	src/server/server.c \
	src/server/server.h \
	src/server/tls_port.c \
	src/server/tls_port.h

sbin_PROGRAMS += e164d
e164d_SOURCES = src/server/main.c
