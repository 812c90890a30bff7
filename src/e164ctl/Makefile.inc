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
	src/e164ctl/answer.c \
	src/e164ctl/answer.h \
	src/e164ctl/backup.c \
	src/e164ctl/backup_dir.c \
	src/e164ctl/backup_dir.h \
	src/e164ctl/backup_restore.c \
	src/e164ctl/certificates.c \
	src/e164ctl/certificates.h \
	src/e164ctl/command.c \
	src/e164ctl/command.h \
	src/e164ctl/commands.def \
	src/e164ctl/confirmation.c \
	src/e164ctl/confirmation.h \
	src/e164ctl/daemon.c \
	src/e164ctl/defaults.c \
	src/e164ctl/dnssec.c \
	src/e164ctl/error_limit.c \
	src/e164ctl/error_limit.h \
	src/e164ctl/explain.c \
	src/e164ctl/ended_ports.c \
	src/e164ctl/ended_ports.h \
	src/e164ctl/export.c \
	src/e164ctl/export.h \
	src/e164ctl/history.c \
	src/e164ctl/history.h \
	src/e164ctl/history_table.c \
	src/e164ctl/history_table.h \
	src/e164ctl/import.c \
	src/e164ctl/import_plan.c \
	src/e164ctl/import_plan.h \
	src/e164ctl/init.c \
	src/e164ctl/key.c \
	src/e164ctl/layout.c \
	src/e164ctl/layout.h \
	src/e164ctl/lists.c \
	src/e164ctl/members.c \
	src/e164ctl/monitoring.c \
	src/e164ctl/subscriber.c \
	src/e164ctl/number_job.c \
	src/e164ctl/number_job.h \
	src/e164ctl/number_list.c \
	src/e164ctl/number_list.h \
	src/e164ctl/numbers.c \
	src/e164ctl/options.c \
	src/e164ctl/pin_file.c \
	src/e164ctl/pin_file.h \
	src/e164ctl/plan.c \
	src/e164ctl/port_orders.c \
	src/e164ctl/port_orders.h \
	src/e164ctl/progress.c \
	src/e164ctl/progress.h \
	src/e164ctl/rest.c \
	src/e164ctl/rest.h \
	src/e164ctl/rest_progress.c \
	src/e164ctl/show.c \
	src/e164ctl/show_list.c \
	src/e164ctl/show_list.h \
	src/e164ctl/soa_probe.c \
	src/e164ctl/soa_probe.h \
	src/e164ctl/table.c \
	src/e164ctl/table.h \
	src/e164ctl/terminal.c \
	src/e164ctl/terminal.h \
	src/e164ctl/tool.c \
	src/e164ctl/tool.h \
	src/e164ctl/undo.c \
	src/e164ctl/warning_limit.c \
	src/e164ctl/warning_limit.h \
	src/e164ctl/wording.c \
	src/e164ctl/wording.h

bin_PROGRAMS += e164ctl
e164ctl_SOURCES = src/e164ctl/main.c
