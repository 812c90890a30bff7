EXTRA_DIST += src/paxos/README.md

noinst_LIBRARIES += src/libpaxos.a
src_libpaxos_a_SOURCES = \
	src/paxos/acceptor.c \
	src/paxos/cluster_time.c \
	src/paxos/election.c \
	src/paxos/handshake.c \
	src/paxos/injected_bug.def \
	src/paxos/injected_bug.h \
	src/paxos/internal.h \
	src/paxos/leader.c \
	src/paxos/learner.c \
	src/paxos/membership.c \
	src/paxos/output.c \
	src/paxos/paxos.c \
	src/paxos/paxos.h \
	src/paxos/paxos_message.c \
	src/paxos/proof.c \
	src/paxos/proposer.c
