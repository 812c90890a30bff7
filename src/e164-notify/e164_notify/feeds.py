"""Follows the registry's history, and queues its notices.

A feed is a thread that reads /v1/events. It turns each page of events into notices, and stores
them together with its cursor, so a restart neither skips nor repeats an event. Subscribers have
a feed of their own, which skips numbers without contacts, so their warnings do not wait behind
an import. The other feed is for webhooks and staff."""

import functools
import sys
import time

from .events import Event
from .options import Options
from .outbox import Outbox
from .process import fail, log, start
from .registry import HistoryLost, Registry
from .staff import Staff
from .subscribers import Subscribers
from .texts import Texts
from .web import without_login


class Feeds:
    def __init__(self, options: Options, registry: Registry, outbox: Outbox) -> None:
        self.options, self.registry, self.outbox = options, registry, outbox
        self.subscribers = Subscribers(Texts(options.texts), options.console)
        webhooks = [without_login(url) for url, _ in options.webhook]
        self.staff = Staff(webhooks, options.carrier, options.authority)
        # What each feed asks of /v1/events.
        self.queries = {} if options.server else {"subscribers": {"notices": "true"}}
        if options.webhook or options.carrier:
            self.queries["staff"] = {}
        elif options.authority:
            self.queries["staff"] = {"type": "pool-low"}
        self.read_at = dict.fromkeys(self.queries, time.time())  # when each last got an answer

    def unread_seconds(self) -> float:
        return time.time() - min(self.read_at.values())

    def first_slot(self) -> int:
        since = self.options.since
        _, last = self.registry.get("/v1/events", order="newest", limit=1)
        if since is not None and not 0 <= since <= last:
            fail(f"--since {since}: expected a slot from 0 to {last}, the registrar's last")
        return (last if since is None else since) + 1

    def run(self) -> None:
        """Run each feed in a thread. With --once, exit after the last delivery."""
        with self.outbox.transaction() as queues:
            cursors = queues.cursors(self.queries)
        if cursors:  # a newly enabled feed starts at the other feed's cursor
            first = next(iter(cursors.values()))
            if self.options.since is not None:
                log(f"--since is ignored, because {self.options.state} already has a position")
        else:
            first = f"{self.first_slot()}-0"
        for feed in self.queries:
            self.outbox.add(feed, [], cursors.setdefault(feed, first))
        for thread in [start(self.follow, feed, cursors[feed]) for feed in self.queries]:
            thread.join()
        sys.exit(0 if self.outbox.drain() else 1)

    def follow(self, feed: str, cursor: str) -> None:
        log(f"following events for {feed} after {cursor}")
        # If the last slot of a page continues on the next page, its events wait here, so
        # that one port order is not split into several notices.
        held: list[Event] = []
        while True:
            try:
                page, _ = self.registry.get(
                    "/v1/events",
                    cursor=cursor,
                    limit=1000,
                    wait=0 if self.options.once or held else 30,
                    **self.queries[feed],
                )
            except HistoryLost as lost:
                cursor, held = lost.cursor, []
                log(f"history after slot {lost.slot} was lost; continuing at {cursor}")
                notices = self.staff.notices_of_loss(lost.slot, cursor) if feed == "staff" else []
                self.outbox.add(feed, list(notices), cursor)
                continue
            self.read_at[feed] = time.time()
            if page["next"] != cursor or held:
                cursor, events = page["next"], held + page["items"]
                held = [
                    one for one in events if page["more"] and cursor.startswith(f"{one['slot']}-")
                ]
                del events[len(events) - len(held) :]
                self.queue(feed, events, f"{held[0]['slot']}-0" if held else cursor)
            if self.options.once and not page["more"]:
                return

    def queue(self, feed: str, events: list[Event], cursor: str) -> None:
        carrier_of = functools.cache(self.registry.carrier)
        if feed == "staff":
            self.outbox.add(feed, list(self.staff.notices(events, carrier_of)), cursor)
        else:
            notices = list(self.subscribers.notices(events, carrier_of))
            self.outbox.add(feed, notices, cursor, [] if self.options.dry_run else events)
