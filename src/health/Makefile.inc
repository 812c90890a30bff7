noinst_LIBRARIES += src/libhealth.a
src_libhealth_a_SOURCES = \
	src/health/checks.c \
	src/health/checks.def \
	src/health/checks.h \
	src/health/facts.c \
	src/health/facts.h \
	src/health/metrics.c \
	src/health/metrics.def \
	src/health/metrics.h
