EXTRA_DIST += src/serving/README.md

noinst_LIBRARIES += src/libserving.a
src_libserving_a_SOURCES = \
	src/serving/key_counts.c \
	src/serving/key_counts.h \
	src/serving/network_counts.c \
	src/serving/network_counts.h \
	src/serving/no_engine.h \
	src/serving/publish.c \
	src/serving/publish.h \
	src/serving/reload.c \
	src/serving/reload.h \
	src/serving/serving.c \
	src/serving/serving.h \
	src/serving/systemd.c \
	src/serving/systemd.h \
	src/serving/update.def
