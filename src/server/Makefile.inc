noinst_LIBRARIES += src/libserver.a
src_libserver_a_SOURCES = \
	src/server/access.c \
	src/server/access.h \
	src/server/backup.c \
	src/server/backup.h \
	src/server/engine_thread.c \
	src/server/engine_thread.h \
	src/server/group.c \
	src/server/group.h \
	src/server/group_answer.c \
	src/server/group_fetch_changes.c \
	src/server/group_fetch_state.c \
	src/server/group_internal.h \
	src/server/group_join.c \
	src/server/group_past.c \
	src/server/group_serve.c \
	src/server/hooks.c \
	src/server/hooks.h \
	src/server/internal.h \
	src/server/past_thread.c \
	src/server/past_thread.h \
	src/server/pool_watch.c \
	src/server/pool_watch.h \
	src/server/query_thread.c \
	src/server/query_thread.h \
	src/server/reload.c \
	src/server/reload.h \
	src/server/server.c \
	src/server/server.h \
	src/server/systemd.c \
	src/server/systemd.h \
	src/server/tls_port.c \
	src/server/tls_port.h \
	src/server/trim_thread.c \
	src/server/trim_thread.h

sbin_PROGRAMS += e164d
e164d_SOURCES = src/server/main.c
