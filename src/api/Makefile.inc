EXTRA_DIST += src/api/README.md

noinst_LIBRARIES += src/libcsv.a
src_libcsv_a_SOURCES = \
	src/api/csv/csv.def \
	src/api/csv/csv.h \
	src/api/csv/csv_read.c \
	src/api/csv/csv_write.c \
	src/api/csv/fields.c \
	src/api/csv/fields.h \
	src/api/csv/row.c \
	src/api/csv/row.h \
	src/api/csv/source.c \
	src/api/csv/source.h

noinst_LIBRARIES += src/libapi.a
src_libapi_a_SOURCES = \
	src/api/calls.c \
	src/api/calls.def \
	src/api/changes_format.c \
	src/api/changes_format.h \
	src/api/changes_read.c \
	src/api/changes_read.h \
	src/api/checks.c \
	src/api/checks.def \
	src/api/checks.h \
	src/api/client.c \
	src/api/client.h \
	src/api/cluster_calls.c \
	src/api/cluster_calls.h \
	src/api/control.c \
	src/api/control.h \
	src/api/dnssec_calls.c \
	src/api/dnssec_calls.h \
	src/api/events_read.c \
	src/api/events_read.h \
	src/api/health_calls.c \
	src/api/health_calls.h \
	src/api/health_sample.c \
	src/api/health_sample.h \
	src/api/internal.h \
	src/api/json_message.c \
	src/api/json_message.h \
	src/api/key_calls.c \
	src/api/key_calls.h \
	src/api/long_reply.c \
	src/api/long_reply.h \
	src/api/lookup.c \
	src/api/metrics.c \
	src/api/metrics.def \
	src/api/metrics.h \
	src/api/number_search.c \
	src/api/number_search.h \
	src/api/offer.c \
	src/api/pin_list.c \
	src/api/pin_list.h \
	src/api/secrets_call.c \
	src/api/secrets_call.h \
	src/api/session.c \
	src/api/socket_frame.c \
	src/api/socket_frame.h

noinst_LIBRARIES += src/libweb.a
src_libweb_a_SOURCES = \
	src/api/web/certificate.c \
	src/api/web/certificate.h \
	src/api/web/http1.c \
	src/api/web/http1.h \
	src/api/web/http2.c \
	src/api/web/http2.h \
	src/api/web/http_client.c \
	src/api/web/http_client.h \
	src/api/web/http_exchange.c \
	src/api/web/http_exchange.h \
	src/api/web/http_head.c \
	src/api/web/http_head.h \
	src/api/web/http_server.c \
	src/api/web/http_server.h \
	src/api/web/rdap.c \
	src/api/web/rdap.h \
	src/api/web/site.c \
	src/api/web/site.def \
	src/api/web/site.h \
	src/api/web/upstream.c \
	src/api/web/upstream.h \
	src/api/web/web.h

# The assembler puts the console's files into site.o.
CONSOLE = \
	src/console/app.js \
	src/console/certificate.js \
	src/console/carriers.js \
	src/console/console.css \
	src/console/csv.js \
	src/console/dns.js \
	src/console/dom.js \
	src/console/editor.js \
	src/console/events.js \
	src/console/get.js \
	src/console/grid.js \
	src/console/holdings.js \
	src/console/import.js \
	src/console/index.html \
	src/console/map.js \
	src/console/mine.js \
	src/console/number.js \
	src/console/numbers.js \
	src/console/office.js \
	src/console/orders.js \
	src/console/outline.txt \
	src/console/parts.js \
	src/console/pools.js \
	src/console/ports.js \
	src/console/public.js \
	src/console/registry.js \
	src/console/route.js \
	src/console/steps.js \
	src/console/tel.js \
	src/console/values.js
EXTRA_DIST += $(CONSOLE) src/console/.prettierrc src/console/README.md
src/api/web/site.$(OBJEXT): $(CONSOLE)

sbin_PROGRAMS += e164-web
e164_web_SOURCES = src/api/web/main.c
