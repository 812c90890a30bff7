noinst_LIBRARIES += src/libservice.a
src_libservice_a_SOURCES = \
	src/service/backup.c \
	src/service/changeset_cache.c \
	src/service/changeset_cache.h \
	src/service/cluster.c \
	src/service/cluster.h \
	src/service/cluster_backfill.c \
	src/service/cluster_fetch.c \
	src/service/cluster_internal.h \
	src/service/cluster_join.c \
	src/service/cluster_serve.c \
	src/service/cluster_transfer.c \
	src/service/engine_thread.c \
	src/service/engine_thread.h \
	src/service/notifier.c \
	src/service/notifier.h \
	src/service/publish.c \
	src/service/publish.h \
	src/service/reload.c \
	src/service/reload.h \
	src/service/scrubber.c \
	src/service/scrubber.h \
	src/service/secondary_check.c \
	src/service/secondary_check.h \
	src/service/service.c \
	src/service/service.h \
	src/service/systemd.c \
	src/service/systemd.h \
	src/service/update.def \
	src/service/utilization.c \
	src/service/utilization.def \
	src/service/utilization.h \
	src/service/xfr.def
