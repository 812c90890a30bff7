noinst_LIBRARIES += src/libenum.a
src_libenum_a_SOURCES = \
	src/enum/enum_uri.c \
	src/enum/enum_uri.h \
	src/enum/enumservice.def \
	src/enum/ere.h \
	src/enum/ere_compile.c \
	src/enum/ere_search.c \
	src/enum/inherit.c \
	src/enum/inherit.h \
	src/enum/lrn.c \
	src/enum/lrn.h \
	src/enum/naptr.c \
	src/enum/naptr.h \
	src/enum/naptr_check.c \
	src/enum/naptr_rule.h
