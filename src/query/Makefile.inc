noinst_LIBRARIES += src/libquery.a
src_libquery_a_SOURCES = \
	src/query/admission.c \
	src/query/admission.h \
	src/query/answer.c \
	src/query/answer.h \
	src/query/available.c \
	src/query/available.h \
	src/query/chaos.c \
	src/query/chaos.h \
	src/query/dnssec_proof.c \
	src/query/dnssec_proof.h \
	src/query/history.c \
	src/query/history.h \
	src/query/image_view.c \
	src/query/image_view.h \
	src/query/qname.c \
	src/query/qname.h \
	src/query/query.c \
	src/query/query.def \
	src/query/query.h \
	src/query/query_counters.c \
	src/query/query_counters.h \
	src/query/section.c \
	src/query/section.h \
	src/query/signature.c \
	src/query/signature.h \
	src/query/transfer.c \
	src/query/transfer.h \
	src/query/whois.c \
	src/query/whois.h
