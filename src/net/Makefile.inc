EXTRA_DIST += src/net/README.md

noinst_LIBRARIES += src/libnet.a
src_libnet_a_SOURCES = \
	src/net/address.c \
	src/net/buffer_pool.c \
	src/net/buffer_pool.h \
	src/net/clients.c \
	src/net/clients.h \
	src/net/conns.c \
	src/net/listener.c \
	src/net/listener.h \
	src/net/net.c \
	src/net/net.def \
	src/net/net.h \
	src/net/network.c \
	src/net/network.h \
	src/net/relay.c \
	src/net/relay.h \
	src/net/resolver.c \
	src/net/resolver.h \
	src/net/sockets.c \
	src/net/sockets.h \
	src/net/tcp.c \
	src/net/tcp.h \
	src/net/thread.c \
	src/net/thread.h \
	src/net/thread_state.h \
	src/net/ticket.c \
	src/net/ticket.h \
	src/net/udp.c \
	src/net/udp.h \
	src/net/unauth.c \
	src/net/unauth.h
