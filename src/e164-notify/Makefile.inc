dist_bin_SCRIPTS += src/e164-notify/e164-notify

# e164-notify finds its texts relative to itself.
noticesdir = $(bindir)/../share/e164d
dist_notices_DATA = src/e164-notify/notices-de.ini \
	src/e164-notify/notices-en.ini src/e164-notify/notices-fr.ini
