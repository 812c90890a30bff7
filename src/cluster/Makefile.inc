EXTRA_DIST += src/cluster/README.md

noinst_LIBRARIES += src/libwire.a
src_libwire_a_SOURCES = \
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
