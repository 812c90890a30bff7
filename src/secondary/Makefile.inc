EXTRA_DIST += src/secondary/README.md

noinst_LIBRARIES += src/libsecondary.a
src_libsecondary_a_SOURCES = \
	src/secondary/copy_file.c \
	src/secondary/copy_file.h \
	src/secondary/openness.c \
	src/secondary/openness.h \
	src/secondary/primary.c \
	src/secondary/primary.h \
	src/secondary/secondary.c \
	src/secondary/secondary.h
