EXTRA_DIST += src/e164ctl/README.md

noinst_LIBRARIES += src/libzonefile.a
src_libzonefile_a_SOURCES = \
	src/e164ctl/zonefile/entry.c \
	src/e164ctl/zonefile/entry.h \
	src/e164ctl/zonefile/rdata_text.c \
	src/e164ctl/zonefile/rdata_text.h \
	src/e164ctl/zonefile/zone_convert.c \
	src/e164ctl/zonefile/zone_convert.h \
	src/e164ctl/zonefile/zone_gains.c \
	src/e164ctl/zonefile/zone_gains.h \
	src/e164ctl/zonefile/zone_read.c \
	src/e164ctl/zonefile/zone_read.h

noinst_LIBRARIES += src/libe164ctl.a
src_libe164ctl_a_SOURCES = \
	src/e164ctl/client/backup_dir.c \
	src/e164ctl/client/backup_dir.h \
	src/e164ctl/client/job_call.c \
	src/e164ctl/client/job_call.h \
	src/e164ctl/client/job_lines.c \
	src/e164ctl/client/job_lines.h \
	src/e164ctl/client/job_parts.c \
	src/e164ctl/client/job_parts.h \
	src/e164ctl/client/job_report.c \
	src/e164ctl/client/job_report.h \
	src/e164ctl/client/job_selection.c \
	src/e164ctl/client/job_selection.h \
	src/e164ctl/client/ledger.c \
	src/e164ctl/client/ledger.h \
	src/e164ctl/client/line_batch.c \
	src/e164ctl/client/line_batch.h \
	src/e164ctl/client/number_job.c \
	src/e164ctl/client/number_job.h \
	src/e164ctl/client/number_set.c \
	src/e164ctl/client/number_set.h \
	src/e164ctl/client/rest.c \
	src/e164ctl/client/rest.h \
	src/e164ctl/client/rest_progress.c \
	src/e164ctl/client/rest_values.c \
	src/e164ctl/client/route_question.c \
	src/e164ctl/client/route_question.h \
	src/e164ctl/client/selection.c \
	src/e164ctl/client/selection.h \
	src/e164ctl/client/soa_probe.c \
	src/e164ctl/client/soa_probe.h \
	src/e164ctl/client/stale_orders.c \
	src/e164ctl/client/stale_orders.h \
	src/e164ctl/command.c \
	src/e164ctl/command.h \
	src/e164ctl/commands.def \
	src/e164ctl/commands/backup.c \
	src/e164ctl/commands/compare.c \
	src/e164ctl/commands/compare.h \
	src/e164ctl/commands/daemon.c \
	src/e164ctl/commands/dnssec.c \
	src/e164ctl/commands/explain.c \
	src/e164ctl/commands/export.c \
	src/e164ctl/commands/export.h \
	src/e164ctl/commands/history.c \
	src/e164ctl/commands/history.h \
	src/e164ctl/commands/import.c \
	src/e164ctl/commands/key.c \
	src/e164ctl/commands/lists.c \
	src/e164ctl/commands/members.c \
	src/e164ctl/commands/monitoring.c \
	src/e164ctl/commands/numbers.c \
	src/e164ctl/commands/plan.c \
	src/e164ctl/commands/port_orders.c \
	src/e164ctl/commands/port_orders.h \
	src/e164ctl/commands/show.c \
	src/e164ctl/commands/show_list.c \
	src/e164ctl/commands/show_list.h \
	src/e164ctl/commands/subscriber.c \
	src/e164ctl/commands/undo.c \
	src/e164ctl/defaults.c \
	src/e164ctl/input/certificates.c \
	src/e164ctl/input/certificates.h \
	src/e164ctl/input/conditions.c \
	src/e164ctl/input/conditions.h \
	src/e164ctl/input/confirmation.c \
	src/e164ctl/input/confirmation.h \
	src/e164ctl/input/interrupt.c \
	src/e164ctl/input/interrupt.h \
	src/e164ctl/input/list_file.c \
	src/e164ctl/input/list_file.h \
	src/e164ctl/input/number_list.c \
	src/e164ctl/input/number_list.h \
	src/e164ctl/input/pin_file.c \
	src/e164ctl/input/pin_file.h \
	src/e164ctl/input/subscriber_answer.c \
	src/e164ctl/input/subscriber_answer.h \
	src/e164ctl/input/table_file.c \
	src/e164ctl/input/table_file.h \
	src/e164ctl/input/value_name.c \
	src/e164ctl/input/value_name.h \
	src/e164ctl/options.c \
	src/e164ctl/output/answer.c \
	src/e164ctl/output/answer.h \
	src/e164ctl/output/error_limit.c \
	src/e164ctl/output/error_limit.h \
	src/e164ctl/output/history_table.c \
	src/e164ctl/output/history_table.h \
	src/e164ctl/output/import_plan.c \
	src/e164ctl/output/import_plan.h \
	src/e164ctl/output/layout.c \
	src/e164ctl/output/layout.h \
	src/e164ctl/output/listing.c \
	src/e164ctl/output/listing.h \
	src/e164ctl/output/progress.c \
	src/e164ctl/output/progress.h \
	src/e164ctl/output/secret_output.c \
	src/e164ctl/output/secret_output.h \
	src/e164ctl/output/selection_summary.c \
	src/e164ctl/output/selection_summary.h \
	src/e164ctl/output/table.c \
	src/e164ctl/output/table.h \
	src/e164ctl/output/terminal.c \
	src/e164ctl/output/terminal.h \
	src/e164ctl/output/warning_limit.c \
	src/e164ctl/output/warning_limit.h \
	src/e164ctl/output/wording.c \
	src/e164ctl/output/wording.h \
	src/e164ctl/text_spool.c \
	src/e164ctl/text_spool.h \
	src/e164ctl/tool.c \
	src/e164ctl/tool.h

bin_PROGRAMS += e164ctl
e164ctl_SOURCES = src/e164ctl/main.c
# The client contains no server: without the rules, Paxos and Berkeley DB, a call
# of them fails to link. It needs the storage folders only to read backups.
e164ctl_LDADD = \
	src/libe164ctl.a src/libzonefile.a src/libstorage.a src/libstore.a src/libcluster.a \
	src/libwire.a src/libcsv.a src/libconf.a src/libnet.a src/libcrypto.a src/libxfr.a \
	src/libmodel.a src/libdns.a src/libsys.a src/libbase.a \
	$(JANSSON_LIBS) $(LDNS_LIBS) $(SODIUM_LIBS) $(SSL_LIBS) $(YAML_LIBS) $(ZSTD_LIBS) \
	$(UTF8PROC_LIBS) $(CURL_LIBS) -lpthread
