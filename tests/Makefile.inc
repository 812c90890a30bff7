# The faults take as long as all other test programs together, so they begin first.
include tests/fault/Makefile.inc
if CMOCKA
include tests/unit/Makefile.inc
include tests/sim/Makefile.inc
endif
include tests/gate/Makefile.inc
include tests/fuzz/Makefile.inc
include tests/releases/Makefile.inc
include tests/system/Makefile.inc
include tests/bench/Makefile.inc

# The programs among the tests, for builds with other compilers and sanitizers.
check-unit:
	@programs=; for t in $(TESTS); do \
		case $$t in \
		tests/unit/* | tests/fuzz/*) programs="$$programs $$t" ;; \
		esac; \
	done; \
	$(MAKE) $(AM_MAKEFLAGS) check TESTS="$$programs" \
	    check_PROGRAMS="$$programs"

# The lines that the tests reach, in a build of its own. SYSTEM_TESTS selects among those.
coverage:
	$(srcdir)/tests/coverage $(abs_builddir)/coverage $(SYSTEM_TESTS)
.PHONY: check-unit coverage
