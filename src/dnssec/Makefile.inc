noinst_LIBRARIES += src/libdnssec.a
src_libdnssec_a_SOURCES = \
	src/dnssec/nsec.c \
	src/dnssec/nsec.h \
	src/dnssec/rrsig.c \
	src/dnssec/rrsig.h \
	src/dnssec/signed_name.c \
	src/dnssec/signed_name.h \
	src/dnssec/signer.c \
	src/dnssec/signer.h
