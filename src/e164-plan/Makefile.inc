EXTRA_DIST += src/e164-plan/README.md

dist_bin_SCRIPTS += src/e164-plan/e164-plan
