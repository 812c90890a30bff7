noinst_LIBRARIES += src/libsec.a
src_libsec_a_SOURCES = \
	src/sec/envelope.c \
	src/sec/envelope.h \
	src/sec/hasher.c \
	src/sec/hasher.h \
	src/sec/key_file.c \
	src/sec/key_file.h \
	src/sec/pin_hash.c \
	src/sec/pin_hash.h \
	src/sec/renewal.c \
	src/sec/renewal.h \
	src/sec/seal.c \
	src/sec/seal.h \
	src/sec/sec.c \
	src/sec/sec.h \
	src/sec/sign.c \
	src/sec/sign.h \
	src/sec/tls.c \
	src/sec/tls.h \
	src/sec/tls_file.c
