noinst_LIBRARIES += src/libupdate.a
src_libupdate_a_SOURCES = \
	src/update/pins.c \
	src/update/pins.h \
	src/update/update.c \
	src/update/update.h
