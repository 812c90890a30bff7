noinst_LIBRARIES += src/libenum.a
src_libenum_a_SOURCES = \
	src/enum/enum_uri.c \
	src/enum/enum_uri.h \
	src/enum/enumservice.def \
	src/enum/ere.c \
	src/enum/ere.h \
	src/enum/inherit.c \
	src/enum/inherit.h \
	src/enum/lrn.c \
	src/enum/lrn.h \
	src/enum/naptr.c \
	src/enum/naptr.h
