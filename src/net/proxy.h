/*
 * The header with which a proxy names its client, at the start of a connection
 * (Tarreau: "The PROXY protocol", version 2, section 2.2).
 *
 *	0  12  signature
 *	12  1  0x21: for a client; 0x20: the proxy's own connection
 *	13  1  family (1 IPv4, 2 IPv6) in the high 4 bits, and transport
 *	14  2  length of the rest
 *	16     addresses of client and server, then their ports
 *	       options: type 1, length 2, value. In type 0x20, bit 0 of the
 *	       first byte says that the client came by TLS.
 *
 * Any thread may call these functions.
 */
#ifndef NET_PROXY_H
#define NET_PROXY_H

#include "net/net.h"

enum {
	PROXY_HEAD_LEN = 16,
	PROXY_LEN_MAX = 1024, /* bytes of a header that we read */
};

/*
 * Get the length of a header.
 * @param start the bytes received so far. With fewer than PROXY_HEAD_LEN, the
 * result is PROXY_HEAD_LEN.
 * @return bytes, at most PROXY_LEN_MAX; 0: not a header, or too long.
 */
size_t proxy_header_len(struct blob start);

/*
 * Read a whole header.
 * @param client out; its address stays if the header names nobody.
 * @return false: malformed.
 */
bool proxy_header_read(struct net_client *client, struct blob header);

/* Write the header for a client over TCP. The server's address is left zero.
 * @return bytes. */
size_t proxy_header_write(uint8_t out[PROXY_LEN_MAX],
    const struct net_client *client);

#endif
