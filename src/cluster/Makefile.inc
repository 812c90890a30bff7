EXTRA_DIST += src/cluster/README.md

noinst_LIBRARIES += src/libwire.a
src_libwire_a_SOURCES = \
	src/cluster/wire/forward.c \
	src/cluster/wire/forward.h \
	src/cluster/wire/frame.c \
	src/cluster/wire/frame.h \
	src/cluster/wire/greeting.c \
	src/cluster/wire/greeting.h \
	src/cluster/wire/join.c \
	src/cluster/wire/join.h \
	src/cluster/wire/paxos_body.c \
	src/cluster/wire/paxos_body.h \
	src/cluster/wire/pull.c \
	src/cluster/wire/pull.h \
	src/cluster/wire/snapshot_stream.c \
	src/cluster/wire/snapshot_stream.h

noinst_LIBRARIES += src/libcluster.a
src_libcluster_a_SOURCES = \
	src/cluster/connection.c \
	src/cluster/connection.h \
	src/cluster/link.c \
	src/cluster/link.h \
	src/cluster/peer.c \
	src/cluster/peers.c \
	src/cluster/peers.def \
	src/cluster/peers.h \
	src/cluster/peers_state.h \
	src/cluster/stream.c \
	src/cluster/stream.h \
	src/cluster/unauth_peer.c
