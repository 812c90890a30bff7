"""Serves the metrics, in the text format of Prometheus."""

import http.server
import socket
import socketserver
from collections.abc import Iterator

from .feeds import Feeds
from .notice import CHANNELS
from .outbox import Outbox
from .process import start
from .queues import Backlog


def lines(outbox: Outbox, feeds: Feeds) -> Iterator[str]:
    with outbox.changed:
        backlogs = {channel: outbox.queues.backlog(channel) for channel in CHANNELS}
    for column, name in enumerate(Backlog._fields):
        yield f"# TYPE e164_notify_{name} gauge"
        for channel, backlog in backlogs.items():
            yield f'e164_notify_{name}{{channel="{channel}"}} {backlog[column]:.0f}'
    yield "# TYPE e164_notify_dropped_total counter"
    for channel in CHANNELS:
        for reason in "expired", "refused", "no-channel":
            yield (
                f'e164_notify_dropped_total{{channel="{channel}",'
                f'reason="{reason}"}} {outbox.dropped[channel, reason]}'
            )
    yield "# TYPE e164_notify_held_total counter"
    yield f'e164_notify_held_total{{channel="sms"}} {outbox.n_held}'
    yield "# TYPE e164_notify_unread_seconds gauge"
    yield f"e164_notify_unread_seconds {feeds.unread_seconds():.0f}"


def serve(address: tuple[str, int], outbox: Outbox, feeds: Feeds) -> None:
    """Listen at an address, and answer in threads of their own."""

    class Handler(http.server.BaseHTTPRequestHandler):
        timeout = 5

        def do_GET(self) -> None:
            self.send_response_only(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            self.wfile.write("\n".join([*lines(outbox, feeds), ""]).encode())

    class Server(socketserver.ThreadingTCPServer):
        address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        allow_reuse_address = daemon_threads = True

    try:
        start(Server(address, Handler).serve_forever)
    except OSError as error:
        raise OSError(f"--metrics: {error.strerror}") from None
