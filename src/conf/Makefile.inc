EXTRA_DIST += src/conf/README.md

noinst_LIBRARIES += src/libconf.a
src_libconf_a_SOURCES = \
	src/conf/conf.def \
	src/conf/conf.h \
	src/conf/diagnostic.c \
	src/conf/diagnostic.h \
	src/conf/load.c \
	src/conf/schema.c \
	src/conf/schema.h \
	src/conf/value.c \
	src/conf/value.h
