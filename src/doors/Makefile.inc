noinst_LIBRARIES += src/libdoors.a
src_libdoors_a_SOURCES = \
	src/doors/deferred.h \
	src/doors/metrics_handler.c \
	src/doors/metrics_handler.h \
	src/doors/ocn_quota.c \
	src/doors/ocn_quota.h \
	src/doors/pin_worker.c \
	src/doors/pin_worker.h \
	src/doors/rate_limit.c \
	src/doors/rate_limit.h \
	src/doors/subscriber_queue.c \
	src/doors/subscriber_queue.h \
	src/doors/subscriber_worker.c \
	src/doors/subscriber_worker.h \
	src/doors/tables.c \
	src/doors/tables.h \
	src/doors/update_handler.c \
	src/doors/update_handler.h \
	src/doors/update_reader.c \
	src/doors/update_reader.h \
	src/doors/whois_handler.c \
	src/doors/whois_handler.h \
	src/doors/xfr_handler.c \
	src/doors/xfr_handler.h
