noinst_LIBRARIES += src/libxfr.a
src_libxfr_a_SOURCES = \
	src/xfr/axfr.c \
	src/xfr/axfr.h \
	src/xfr/diff.c \
	src/xfr/diff.h \
	src/xfr/feed.c \
	src/xfr/feed.h \
	src/xfr/ixfr.c \
	src/xfr/ixfr.h \
	src/xfr/notify.c \
	src/xfr/notify.h \
	src/xfr/pack.c \
	src/xfr/pack.h \
	src/xfr/signed.c \
	src/xfr/signed.h \
	src/xfr/xfr.c \
	src/xfr/xfr.h
