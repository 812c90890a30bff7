noinst_LIBRARIES += src/librecord.a
src_librecord_a_SOURCES = \
	src/record/account.c \
	src/record/account.h \
	src/record/attribute.c \
	src/record/attribute.def \
	src/record/attribute.h \
	src/record/changeset.c \
	src/record/changeset.h \
	src/record/error_code.c \
	src/record/error_code.def \
	src/record/error_code.h \
	src/record/event.c \
	src/record/event.def \
	src/record/event.h \
	src/record/history_entry.c \
	src/record/history_entry.h \
	src/record/node.c \
	src/record/node.h \
	src/record/request.c \
	src/record/request.h \
	src/record/rrset.c \
	src/record/rrset.h \
	src/record/rrset_edit.c \
	src/record/scope.c \
	src/record/scope.h \
	src/record/soa.c \
	src/record/soa.h \
	src/record/ttl.c \
	src/record/ttl.h \
	src/record/view.h
