EXTRA_DIST += src/dns/README.md

noinst_LIBRARIES += src/libdns.a
src_libdns_a_SOURCES = \
	src/dns/cookie.c \
	src/dns/cookie.h \
	src/dns/edns.c \
	src/dns/edns.h \
	src/dns/message.c \
	src/dns/message.h \
	src/dns/name.c \
	src/dns/name.h \
	src/dns/rcode.def \
	src/dns/rdata.c \
	src/dns/rdata.h \
	src/dns/reply.c \
	src/dns/reply.h \
	src/dns/rr.def \
	src/dns/tn.c \
	src/dns/tn.h \
	src/dns/tsig.c \
	src/dns/tsig.h
