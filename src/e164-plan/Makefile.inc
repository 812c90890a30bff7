dist_bin_SCRIPTS += src/e164-plan/e164-plan
