noinst_LIBRARIES += src/libpeer.a
src_libpeer_a_SOURCES = \
	src/peer/forward.c \
	src/peer/forward.h \
	src/peer/frame.c \
	src/peer/frame.h \
	src/peer/greeting.c \
	src/peer/greeting.h \
	src/peer/join.c \
	src/peer/join.h \
	src/peer/paxos_body.c \
	src/peer/paxos_body.h \
	src/peer/pull.c \
	src/peer/pull.h \
	src/peer/snapshot_stream.c \
	src/peer/snapshot_stream.h
