noinst_LIBRARIES += src/libstore.a
src_libstore_a_SOURCES = \
	src/store/checkpointer.c \
	src/store/directory.c \
	src/store/env.c \
	src/store/erase.c \
	src/store/events.c \
	src/store/fill.c \
	src/store/history_index.c \
	src/store/history_index.h \
	src/store/history_rows.c \
	src/store/history_rows.h \
	src/store/internal.h \
	src/store/node_read.c \
	src/store/node_value.c \
	src/store/position.c \
	src/store/slots.c \
	src/store/space.c \
	src/store/store.c \
	src/store/store.h \
	src/store/verify.c \
	src/store/walk.c \
	src/store/write_batch.c \
	src/store/writer.c
