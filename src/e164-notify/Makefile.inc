EXTRA_DIST += src/e164-notify/README.md src/e164-notify/e164_notify/version.py
dist_bin_SCRIPTS += src/e164-notify/e164-notify

# e164-notify finds its package and its texts relative to itself.
noticesdir = $(bindir)/../share/e164d
dist_notices_DATA = src/e164-notify/notices-de.ini \
	src/e164-notify/notices-en.ini src/e164-notify/notices-fr.ini

notifierdir = $(noticesdir)/e164_notify
nodist_notifier_DATA = src/e164-notify/version.py
dist_notifier_DATA = \
	src/e164-notify/e164_notify/__init__.py \
	src/e164-notify/e164_notify/channels.py \
	src/e164-notify/e164_notify/events.py \
	src/e164-notify/e164_notify/failures.py \
	src/e164-notify/e164_notify/feeds.py \
	src/e164-notify/e164_notify/mail.py \
	src/e164-notify/e164_notify/main.py \
	src/e164-notify/e164_notify/metrics.py \
	src/e164-notify/e164_notify/notice.py \
	src/e164-notify/e164_notify/options.py \
	src/e164-notify/e164_notify/outbox.py \
	src/e164-notify/e164_notify/pace.py \
	src/e164-notify/e164_notify/process.py \
	src/e164-notify/e164_notify/queues.py \
	src/e164-notify/e164_notify/registry.py \
	src/e164-notify/e164_notify/sms.py \
	src/e164-notify/e164_notify/staff.py \
	src/e164-notify/e164_notify/subscribers.py \
	src/e164-notify/e164_notify/texts.py \
	src/e164-notify/e164_notify/trust.py \
	src/e164-notify/e164_notify/web.py \
	src/e164-notify/e164_notify/webhook.py

CLEANFILES += src/e164-notify/version.py
src/e164-notify/version.py: Makefile
	$(AM_V_GEN)$(MKDIR_P) src/e164-notify && echo 'VERSION = "$(PACKAGE_VERSION)"' >$@
