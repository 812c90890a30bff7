noinst_LIBRARIES += src/libsettings.a
src_libsettings_a_SOURCES = \
	src/settings/conf.def \
	src/settings/conf.h \
	src/settings/diagnostic.c \
	src/settings/diagnostic.h \
	src/settings/load.c \
	src/settings/schema.c \
	src/settings/schema.h \
	src/settings/value.c \
	src/settings/value.h
