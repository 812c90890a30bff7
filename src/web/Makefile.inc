noinst_LIBRARIES += src/libweb.a
src_libweb_a_SOURCES = \
	src/web/certificate.c \
	src/web/certificate.h \
	src/web/http1.c \
	src/web/http1.h \
	src/web/http2.c \
	src/web/http2.h \
	src/web/http_client.c \
	src/web/http_client.h \
	src/web/http_exchange.c \
	src/web/http_exchange.h \
	src/web/http_head.c \
	src/web/http_head.h \
	src/web/http_server.c \
	src/web/http_server.h \
	src/web/rdap.c \
	src/web/rdap.h \
	src/web/site.c \
	src/web/site.def \
	src/web/site.h \
	src/web/upstream.c \
	src/web/upstream.h \
	src/web/web.h

# The assembler puts the console's files into site.o.
CONSOLE = \
	src/web/console/app.js \
	src/web/console/certificate.js \
	src/web/console/carriers.js \
	src/web/console/console.css \
	src/web/console/csv.js \
	src/web/console/dns.js \
	src/web/console/dom.js \
	src/web/console/editor.js \
	src/web/console/events.js \
	src/web/console/get.js \
	src/web/console/grid.js \
	src/web/console/holdings.js \
	src/web/console/import.js \
	src/web/console/index.html \
	src/web/console/map.js \
	src/web/console/mine.js \
	src/web/console/number.js \
	src/web/console/numbers.js \
	src/web/console/office.js \
	src/web/console/orders.js \
	src/web/console/outline.txt \
	src/web/console/parts.js \
	src/web/console/pools.js \
	src/web/console/ports.js \
	src/web/console/public.js \
	src/web/console/registry.js \
	src/web/console/route.js \
	src/web/console/steps.js \
	src/web/console/tel.js \
	src/web/console/values.js
EXTRA_DIST += $(CONSOLE) src/web/console/.prettierrc
src/web/site.$(OBJEXT): $(CONSOLE)

sbin_PROGRAMS += e164-web
e164_web_SOURCES = src/web/main.c
