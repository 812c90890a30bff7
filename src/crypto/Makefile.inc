EXTRA_DIST += src/crypto/README.md

noinst_LIBRARIES += src/libcrypto.a
src_libcrypto_a_SOURCES = \
	src/crypto/crypto.c \
	src/crypto/crypto.h \
	src/crypto/envelope.c \
	src/crypto/envelope.h \
	src/crypto/hasher.c \
	src/crypto/hasher.h \
	src/crypto/key_file.c \
	src/crypto/key_file.h \
	src/crypto/pem_file.c \
	src/crypto/pem_file.h \
	src/crypto/link_token.c \
	src/crypto/link_token.h \
	src/crypto/pin_hash.c \
	src/crypto/pin_hash.h \
	src/crypto/renewal.c \
	src/crypto/renewal.h \
	src/crypto/seal.c \
	src/crypto/seal.h \
	src/crypto/sign.c \
	src/crypto/sign.h \
	src/crypto/tls.c \
	src/crypto/tls.h \
	src/crypto/token.c \
	src/crypto/token.h \
	src/crypto/tls_file.c \
	src/crypto/x509.c \
	src/crypto/x509.h
