# Earlier releases and a pretend next one, for tests/system/upgrades.
EXTRA_DIST += \
	tests/releases/1.0 \
	tests/releases/1.1 \
	tests/releases/1.2 \
	tests/releases/1.3 \
	tests/releases/README.md \
	tests/releases/build-last \
	tests/releases/build-next \
	tests/releases/copy-1.2.xz \
	tests/releases/freeze \
	tests/releases/next.patch

# System tests run after a plain `make`.
noinst_PROGRAMS += tests/releases/verify_journal

# What build-last and build-next make.
clean-local:
	rm -rf last last.lock next
