EXTRA_DIST += src/api/README.md

noinst_LIBRARIES += src/libphone.a
src_libphone_a_SOURCES = \
	src/api/phone/phone.cc \
	src/api/phone/phone.h \
	src/api/phone/spelling.c \
	src/api/phone/spelling_list.c \
	src/api/phone/spelling_list.h \
	src/api/phone/spelling.h
# phone.cc is built like the library that it calls, without sanitizers.
AM_CXXFLAGS = -Wall -Wextra -fPIE -fstack-protector-strong $(PROTOBUF_CFLAGS)

noinst_LIBRARIES += src/libcsv.a
src_libcsv_a_SOURCES = \
	src/api/csv/csv.h \
	src/api/csv/csv_read.c \
	src/api/csv/csv_write.c \
	src/api/csv/csv_write.h \
	src/api/csv/fields.c \
	src/api/csv/fields.h \
	src/api/csv/file_names.c \
	src/api/csv/file_names.h \
	src/api/csv/raw.c \
	src/api/csv/raw.h \
	src/api/csv/row.c \
	src/api/csv/row.h \
	src/api/csv/source.c \
	src/api/csv/source.h \
	src/api/csv/values.c \
	src/api/csv/values.h

noinst_LIBRARIES += src/libimport.a
src_libimport_a_SOURCES = \
	src/api/http/warning.c \
	src/api/http/warning.h \
	src/api/import/import.h \
	src/api/import/list_diff.c \
	src/api/import/list_diff.h \
	src/api/import/offset_cache.c \
	src/api/import/offset_cache.h \
	src/api/import/pace.c \
	src/api/import/pace.h \
	src/api/import/plan.c \
	src/api/import/planner.c \
	src/api/import/planner.h \
	src/api/import/report.c \
	src/api/import/rows.c \
	src/api/import/sandbox.c \
	src/api/import/sandbox.h \
	src/api/import/send.c \
	src/api/import/spool.c \
	src/api/import/spool.h \
	src/api/import/step.c \
	src/api/import/step.h \
	src/api/import/sync.c

noinst_LIBRARIES += src/libapi.a
src_libapi_a_SOURCES = \
	src/api/cancel_link.c \
	src/api/cancel_link.h \
	src/api/authority.c \
	src/api/available_search.c \
	src/api/available_search.h \
	src/api/backup.c \
	src/api/carrier_removal.c \
	src/api/carrier_removal.h \
	src/api/certificates.c \
	src/api/certificates.h \
	src/api/changes.c \
	src/api/checks.c \
	src/api/checks.def \
	src/api/checks.h \
	src/api/dnssec.c \
	src/api/events.c \
	src/api/health_sample.c \
	src/api/health_sample.h \
	src/api/history.h \
	src/api/history_contacts.c \
	src/api/history_page.c \
	src/api/history_page.h \
	src/api/history_paging.c \
	src/api/history_values.c \
	src/api/imports.c \
	src/api/json_text.c \
	src/api/json_text.h \
	src/api/keys.c \
	src/api/lost_routes.c \
	src/api/lost_routes.h \
	src/api/members.c \
	src/api/merger.c \
	src/api/metrics.c \
	src/api/metrics.def \
	src/api/metrics.h \
	src/api/number_allocation.c \
	src/api/number_changes.c \
	src/api/number_csv.c \
	src/api/number_csv.h \
	src/api/number_edit.c \
	src/api/number_edit.h \
	src/api/number_json.c \
	src/api/number_lists.c \
	src/api/number_lookup.c \
	src/api/number_lookup.h \
	src/api/number_scan.c \
	src/api/number_scan.h \
	src/api/number_selection.c \
	src/api/number_spelling.c \
	src/api/number_values.c \
	src/api/past_holders.c \
	src/api/plan.c \
	src/api/plan.h \
	src/api/port_changes.c \
	src/api/port_lists.c \
	src/api/port_view.c \
	src/api/port_view.h \
	src/api/ported.c \
	src/api/rdap.c \
	src/api/records_read.c \
	src/api/reports.c \
	src/api/registry_info.c \
	src/api/route_limits.h \
	src/api/routes.c \
	src/api/routes.def \
	src/api/routes.h \
	src/api/rows.c \
	src/api/rows.h \
	src/api/secrets.c \
	src/api/site.c \
	src/api/site.h \
	src/api/status.c \
	src/api/status.h \
	src/api/undo.c \
	src/api/void_pins.c \
	src/api/write_back.c \
	src/api/write_back.h

# The files that e164d serves. The directory changes when one is removed.
EXTRA_DIST += src/console
nodist_src_libapi_a_SOURCES = src/api/site_files.c
CLEANFILES += src/api/site_files.c
SITE = $(srcdir)/doc/openapi.yaml $(srcdir)/src/console/* $(CONSOLE_LIBS)
src/api/site_files.c: doc/gen/embed$(EXEEXT) $(srcdir)/src/console $(SITE)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && doc/gen/embed $(SITE) >$@.new && mv $@.new $@

noinst_LIBRARIES += src/libhttp.a
src_libhttp_a_SOURCES = \
	src/api/http/auth.c \
	src/api/http/body.c \
	src/api/http/bulk.c \
	src/api/http/call.c \
	src/api/http/call.h \
	src/api/http/client.c \
	src/api/http/connection.c \
	src/api/http/control_socket.c \
	src/api/http/dispatch.c \
	src/api/http/fields.c \
	src/api/http/fields.h \
	src/api/http/framing.c \
	src/api/http/idempotency.c \
	src/api/http/idempotency.h \
	src/api/http/internal.h \
	src/api/http/list.c \
	src/api/http/numbers.c \
	src/api/http/resume.c \
	src/api/http/revocation.c \
	src/api/http/server.c \
	src/api/http/server.h \
	src/api/http/session_cookie.c \
	src/api/http/sign_in.c \
	src/api/http/turns.c \
	src/api/http/submit.c
