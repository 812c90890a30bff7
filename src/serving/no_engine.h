/*
 * When e164d runs as a secondary, it has neither the engine, which replicates changes, nor the
 * store, which is the database on disk. But it uses the same code as a registrar for the query
 * threads, the HTTP server and some HTTP routes. Each file of that shared code includes this
 * header. The file then fails to compile if it also includes replica/engine.h or
 * storage/store/store.h, whether directly or through a header such as replica/service/service.h.
 *
 * If you get that error, put the new code into a file that only a registrar runs.
 */
#ifndef SERVING_NO_ENGINE_H
#define SERVING_NO_ENGINE_H

#if defined(REPLICA_ENGINE_H) || defined(STORAGE_STORE_STORE_H)
#error "a secondary runs this file, so it must not include the engine or the store"
#endif

/* This catches the headers that are included later, at their include guards. */
#pragma GCC poison REPLICA_ENGINE_H STORAGE_STORE_STORE_H

#endif
