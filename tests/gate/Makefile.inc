# Gates: rules of the house that a script can check.
GATES_SOURCES = tests/gate/layers tests/gate/headers tests/gate/documented \
	tests/gate/shape tests/gate/invariants tests/gate/rfc-map \
	tests/gate/doc-files tests/gate/manuals tests/gate/console-text \
	tests/gate/links tests/gate/wrapped tests/gate/reference tests/gate/promises \
	tests/gate/stable-names tests/gate/patches
GATES_OBJECTS = tests/gate/purity tests/gate/names tests/gate/rings \
	tests/gate/libraries
dist_check_SCRIPTS += $(GATES_SOURCES) $(GATES_OBJECTS) tests/gate/selftest \
	tests/gate/selftest-sources tests/gate/selftest-stable-names
EXTRA_DIST += tests/gate/purity.allow tests/gate/promises.map \
	tests/gate/stable-names.list
TESTS += $(GATES_SOURCES) tests/gate/selftest-stable-names
if SANITIZE
TESTS += tests/gate/selftest-sources
else
TESTS += $(GATES_OBJECTS) tests/gate/selftest
endif
