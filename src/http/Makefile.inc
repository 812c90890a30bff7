EXTRA_DIST += src/http/README.md

noinst_LIBRARIES += src/libhttp.a
src_libhttp_a_SOURCES = \
	src/http/auth.c \
	src/http/body.c \
	src/http/bulk.c \
	src/http/call.c \
	src/http/call.h \
	src/http/client.c \
	src/http/connection.c \
	src/http/control_socket.c \
	src/http/credentials.c \
	src/http/dispatch.c \
	src/http/fields.c \
	src/http/fields.h \
	src/http/framing.c \
	src/http/idempotency.c \
	src/http/idempotency.h \
	src/http/internal.h \
	src/http/list.c \
	src/http/numbers.c \
	src/http/resume.c \
	src/http/revocation.c \
	src/http/running.c \
	src/http/server.c \
	src/http/server.h \
	src/http/session_cookie.c \
	src/http/sign_in.c \
	src/http/submit.c \
	src/http/turns.c \
	src/http/unread.c \
	src/http/warning.c \
	src/http/warning.h
