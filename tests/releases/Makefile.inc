# What other releases wrote, for tests/system/upgrades.
EXTRA_DIST += \
	tests/releases/1.0 \
	tests/releases/README.md \
	tests/releases/freeze

# System tests run after a plain `make`.
noinst_PROGRAMS += tests/releases/verify_journal
