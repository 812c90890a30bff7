# Earlier releases and a pretend next one, for tests/system/upgrades.
EXTRA_DIST += \
	tests/releases/1.0 \
	tests/releases/README.md \
	tests/releases/build-next \
	tests/releases/fixes.patch \
	tests/releases/freeze \
	tests/releases/next.patch

# System tests run after a plain `make`.
noinst_PROGRAMS += tests/releases/verify_journal

# What build-next makes.
clean-local:
	rm -rf next
