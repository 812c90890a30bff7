EXTRA_DIST += src/nameserver/README.md

noinst_LIBRARIES += src/libnameserver.a
src_libnameserver_a_SOURCES = \
	src/nameserver/admission.c \
	src/nameserver/admission.h \
	src/nameserver/answer.c \
	src/nameserver/answer.h \
	src/nameserver/chaos.c \
	src/nameserver/chaos.h \
	src/nameserver/dnssec_proof.c \
	src/nameserver/dnssec_proof.h \
	src/nameserver/image_entries.c \
	src/nameserver/image_entries.h \
	src/nameserver/image_states.c \
	src/nameserver/image_states.h \
	src/nameserver/image_view.c \
	src/nameserver/image_view.h \
	src/nameserver/qname.c \
	src/nameserver/qname.h \
	src/nameserver/query.c \
	src/nameserver/query.def \
	src/nameserver/query.h \
	src/nameserver/query_counters.c \
	src/nameserver/query_counters.h \
	src/nameserver/query_tsig.c \
	src/nameserver/query_tsig.h \
	src/nameserver/section.c \
	src/nameserver/section.h \
	src/nameserver/transfer.c \
	src/nameserver/transfer.h \
	src/nameserver/update.c \
	src/nameserver/update.h \
	src/nameserver/update_pins.c \
	src/nameserver/update_pins.h \
	src/nameserver/whois.c \
	src/nameserver/whois.h

noinst_LIBRARIES += src/libxfr.a
src_libxfr_a_SOURCES = \
	src/nameserver/xfr/apex_query.c \
	src/nameserver/xfr/apex_query.h \
	src/nameserver/xfr/axfr.c \
	src/nameserver/xfr/axfr.h \
	src/nameserver/xfr/diff.c \
	src/nameserver/xfr/diff.h \
	src/nameserver/xfr/ixfr.c \
	src/nameserver/xfr/ixfr.h \
	src/nameserver/xfr/notify.c \
	src/nameserver/xfr/notify.h \
	src/nameserver/xfr/pack.c \
	src/nameserver/xfr/pack.h \
	src/nameserver/xfr/primary_query.c \
	src/nameserver/xfr/primary_query.h \
	src/nameserver/xfr/signed.c \
	src/nameserver/xfr/signed.h \
	src/nameserver/xfr/stored.h \
	src/nameserver/xfr/stored_receive.c \
	src/nameserver/xfr/stored_receive.h \
	src/nameserver/xfr/stored_send.c \
	src/nameserver/xfr/stored_send.h \
	src/nameserver/xfr/xfr.c \
	src/nameserver/xfr/xfr.h
