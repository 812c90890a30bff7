# Faults: the engine and Berkeley DB with system calls that fail, one by one.
# Sanitizers have a malloc of their own: there allocations do not fail.
check_PROGRAMS += tests/fault/test_faults
TESTS += tests/fault/test_faults
tests_fault_test_faults_SOURCES = tests/fault/test_faults.c \
	tests/fault/life.c tests/fault/life.h \
	tests/fault/plan.c tests/fault/plan.h tests/unit/temp_dir.h
if !SANITIZE
tests_fault_test_faults_SOURCES += tests/fault/memory.c
endif
# -U: the C library's inline versions of the calls that are defined here
tests_fault_test_faults_CPPFLAGS = $(AM_CPPFLAGS) \
	-U_FORTIFY_SOURCE

# An e164d with a bug in a rule. System tests run after a plain `make`.
noinst_PROGRAMS += tests/fault/e164d
tests_fault_e164d_SOURCES = src/e164d/main.c tests/fault/planted_bug.c
tests_fault_e164d_LDFLAGS = $(e164d_LDFLAGS) -Wl,--wrap=route_rule_check
