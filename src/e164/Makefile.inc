noinst_LIBRARIES += src/libe164.a
src_libe164_a_SOURCES = \
	src/e164/tn.c \
	src/e164/tn.h
