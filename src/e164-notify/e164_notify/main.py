"""Starts the threads, and ends the program."""

import fcntl
import math
import os
import queue
import signal
import sqlite3
import sys
import threading

from . import metrics
from .channels import Channels
from .feeds import Feeds
from .options import Options, read_options
from .outbox import Outbox
from .process import fail, log, read_secret, start
from .queues import Queues
from .registry import Registry

STOP_SIGNALS = {signal.SIGTERM, signal.SIGINT}


def await_signal(options: Options) -> None:
    """Wait for SIGTERM or SIGINT, and exit. A signal handler would not work: Python
    runs handlers only in the main thread, which does not wake up if another thread
    has received the signal."""
    signal.sigwait(STOP_SIGNALS)
    if options.once:
        fail("interrupted; run it again for the rest")
    sys.exit(0)


def open_queues(options: Options) -> Queues:
    if options.dry_run:
        return Queues(":memory:")
    try:
        fcntl.flock(os.open(options.state, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        fail(f"{options.state}: another e164-notify uses it")
    return Queues(os.path.join(options.state, "notify.db"))


def describe(error: BaseException | None, options: Options) -> str:
    if isinstance(error, sqlite3.Error):
        return (
            f"{options.state}/notify.db: {error}; make room on its disk, or if the file is "
            "damaged, move it away and start with --since"
        )
    return str(error) if isinstance(error, OSError) else repr(error)


def main() -> None:
    exits: queue.SimpleQueue[SystemExit] = queue.SimpleQueue()  # the first decides the status

    def end_program(failure: threading.ExceptHookArgs) -> None:
        """Pass a thread's sys.exit() to the main thread. Any other exception is most
        likely from the database, so exit at once and let systemd restart the program."""
        if not isinstance(failure.exc_value, SystemExit):
            log(describe(failure.exc_value, options))
            os._exit(1)
        exits.put(failure.exc_value)

    options = read_options()
    os.umask(0o077)
    threading.excepthook = end_program
    try:
        for path in filter(None, [options.sms_token_file, *(path for _, path in options.webhook)]):
            read_secret(path)
        registry = Registry(options)
        sms_rate = math.inf if options.dry_run else options.sms_rate
        outbox = Outbox(open_queues(options), Channels(options), sms_rate)
        feeds = Feeds(options, registry, outbox)
        signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)  # threads inherit it
        start(await_signal, options)
        if options.metrics:
            metrics.serve(options.metrics, outbox, feeds)
        start(outbox.dispatch)
        start(feeds.run)
        reason = exits.get()
        outbox.stop()
        raise reason
    except (OSError, sqlite3.Error) as error:
        fail(describe(error, options))
