noinst_LIBRARIES += src/libstate.a
src_libstate_a_SOURCES = \
	src/state/backup_file.c \
	src/state/backup_file.h \
	src/state/fence_list.c \
	src/state/fence_list.h \
	src/state/identity.c \
	src/state/identity.h \
	src/state/key_table.c \
	src/state/key_table.h \
	src/state/key_use.c \
	src/state/key_use.h \
	src/state/members.c \
	src/state/members.h \
	src/state/overlay.c \
	src/state/overlay.h \
	src/state/peer_memory.c \
	src/state/peer_memory.h \
	src/state/rebuild.c \
	src/state/rebuild.h \
	src/state/repair.c \
	src/state/repair.h \
	src/state/replica.c \
	src/state/replica.h \
	src/state/reply_cache.c \
	src/state/reply_cache.h \
	src/state/secrets_table.c \
	src/state/secrets_table.h \
	src/state/signing_table.c \
	src/state/signing_table.h \
	src/state/snapshot_file.c \
	src/state/snapshot_file.h \
	src/state/snapshot_send.c \
	src/state/snapshot_send.h \
	src/state/state_dir.c \
	src/state/state_dir.h \
	src/state/zone_cache.c \
	src/state/zone_cache.h
