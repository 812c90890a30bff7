"""The state file: each feed's cursor, and the notices that wait.

A recipient has a queue for each lane (outbox.py). The caller holds a lock, and makes the
transactions. Releases may add tables, but no columns, so that an earlier one can open the file."""

import collections
import json
import sqlite3
import time
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .events import ORDER_ENDS, Event, is_about_port
from .notice import Channel, Content, Notice

# After this many notices about one number in a day, only kinds of event that have
# not been reported that day are sent. Notices of ports and orders are exempt.
DAILY_LIMIT = 3
# At most this many notices of ended port orders stay queued for one recipient and number.
ENDED_MAX = 6
GIVE_UP_S = 3 * 86400

SCHEMA = """
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    PRAGMA secure_delete = ON;
    PRAGMA foreign_keys = ON;
    CREATE TABLE IF NOT EXISTS feed (name PRIMARY KEY, cursor);
    CREATE TABLE IF NOT EXISTS notice (
        id INTEGER PRIMARY KEY AUTOINCREMENT, channel, address, lane, queued, content,
        is_refused DEFAULT false);  -- refused since its queue was last postponed
    CREATE INDEX IF NOT EXISTS notice_queue ON notice (channel, address, lane, is_refused);
    CREATE TABLE IF NOT EXISTS about (  -- the numbers in a subscriber's notice
        id INTEGER REFERENCES notice ON DELETE CASCADE, number, port,
        has_ended DEFAULT false, PRIMARY KEY (id, number));
    CREATE INDEX IF NOT EXISTS about_number ON about (number, port);
    CREATE TABLE IF NOT EXISTS queue (  -- due is 0 unless the queue is postponed
        turn INTEGER PRIMARY KEY, channel, address, lane, due, failures,
        UNIQUE (channel, address, lane));
    CREATE INDEX IF NOT EXISTS queue_lane ON queue (channel, lane, due);
    CREATE TABLE IF NOT EXISTS daily (day, channel, number, kind);
    CREATE INDEX IF NOT EXISTS daily_number ON daily (day, channel, number);
    CREATE TABLE IF NOT EXISTS refusal (  -- when a notice's recipient first turned it down
        id INTEGER PRIMARY KEY REFERENCES notice ON DELETE CASCADE, at);
    CREATE TABLE IF NOT EXISTS delivery (channel PRIMARY KEY, at);  -- the latest
"""
RECIPIENT = "channel = ? AND address = ?"
QUEUE = f"{RECIPIENT} AND lane = ?"
REFUSALS = "refusal CROSS JOIN notice USING (id)"


class Queue(NamedTuple):
    channel: Channel
    address: str
    lane: str


class Backlog(NamedTuple):
    """What waits on a channel. The members are described under METRICS in e164-notify(8)."""

    queued: int
    oldest_seconds: float
    refused: int
    refused_in_a_row: int


class Queues:
    def __init__(self, path: str) -> None:
        self.db = sqlite3.connect(path, check_same_thread=False)
        self.db.executescript(SCHEMA)
        self.has_traces = True  # whether the files may have something that was deleted

    def value(self, query: str, *arguments: object) -> Any:
        """The only value of a query's first row, or None."""
        return (self.db.execute(query, arguments).fetchone() or [None])[0]

    def erase_traces(self) -> None:
        """Remove what was deleted from the write-ahead log, which secure_delete does not
        reach. Call this outside a transaction."""
        if self.has_traces:
            self.has_traces = bool(self.value("PRAGMA wal_checkpoint(TRUNCATE)"))

    # --- feeds

    def cursors(self, feeds: Iterable[str]) -> dict[str, str]:
        """Return all stored cursors, by feed. Then delete those of other feeds than these."""
        stored = dict(self.db.execute("SELECT * FROM feed"))
        self.db.executemany(
            "DELETE FROM feed WHERE name = ?", [(name,) for name in stored.keys() - feeds]
        )
        return stored

    def set_cursor(self, feed: str, cursor: str) -> None:
        self.db.execute("REPLACE INTO feed VALUES (?, ?)", (feed, cursor))

    def is_within_limit(self, channel: Channel, event: Event) -> bool:
        """Whether the daily limit allows a notice to a subscriber. If so, count it.
        The limit stops floods, but must not let a thief suppress a warning by
        causing other notices first. So the day's first notice of each kind is
        always sent, and so are all notices of ports and orders."""
        if is_about_port(event):
            return True
        key, kind = (event["time"][:10], channel, event["number"]), event["type"]
        self.db.execute("DELETE FROM daily WHERE day < ?", key[:1])
        sent = [
            row[0]
            for row in self.db.execute(
                "SELECT kind FROM daily WHERE day = ? AND channel = ? AND "
                "number = ? ORDER BY rowid",
                key,
            )
        ]
        if kind in sent and (len(sent) >= DAILY_LIMIT or kind == "pin-wrong"):
            return False
        self.db.execute("INSERT INTO daily VALUES (?, ?, ?, ?)", (*key, kind))
        return True

    def add(self, notice: Notice, lane: str) -> None:
        queue = Queue(notice.channel, notice.address, lane)
        row = self.db.execute(
            "INSERT INTO notice VALUES (NULL, ?, ?, ?, ?, ?, false)",
            (*queue, time.time(), json.dumps(notice.content)),
        ).lastrowid
        self.db.executemany(
            "INSERT OR IGNORE INTO about (id, number, port) VALUES (?, ?, ?)",
            [(row, event["number"], event.get("port")) for event in notice.about],
        )
        self.db.execute("INSERT OR IGNORE INTO queue VALUES (NULL, ?, ?, ?, 0, 0)", queue)

    def drop_ended(self, events: Sequence[Event]) -> None:
        """Keep only the latest notices of orders that ended without a port.
        Otherwise a carrier could order and cancel until the one warning that
        matters waits behind thousands."""
        ends = [
            (event.get("number"), event.get("port"))
            for event in events
            if event["type"] in ORDER_ENDS
        ]
        self.db.executemany("UPDATE about SET has_ended = true WHERE number = ? AND port = ?", ends)
        for number in dict(ends):
            seen: collections.Counter[tuple[Channel, str]] = collections.Counter()
            for row, channel, address in self.db.execute(
                "SELECT id, channel, address FROM about JOIN notice USING (id) "
                "WHERE number = ? AND has_ended ORDER BY id DESC",
                (number,),
            ).fetchall():
                seen[channel, address] += 1
                if seen[channel, address] > ENDED_MAX:
                    self.has_traces = True
                    self.db.execute("DELETE FROM about WHERE id = ? AND number = ?", (row, number))
                    self.db.execute(
                        "DELETE FROM notice WHERE id = ? AND NOT EXISTS "
                        "(SELECT * FROM about WHERE id = notice.id)",
                        (row,),
                    )

    # --- turns

    def lanes(self, channel: Channel) -> list[str]:
        query = "SELECT DISTINCT lane FROM queue WHERE channel = ?"
        return [lane for (lane,) in self.db.execute(query, (channel,))]

    def has_lane(self, channel: Channel, lane: str) -> bool:
        return bool(self.value("SELECT 1 FROM queue WHERE channel = ? AND lane = ?", channel, lane))

    def recipients(
        self, channel: Channel, lane: str, now: float, is_retry: bool, limit: int
    ) -> list[str]:
        """The first recipients of a lane whose queues were postponed and are due, or else
        those whose queues are not postponed."""
        rows = self.db.execute(
            "SELECT address FROM queue WHERE channel = ? AND lane = ? AND due BETWEEN ? AND ? "
            "ORDER BY due, turn LIMIT ?",
            (channel, lane, *((1, now) if is_retry else (0, 0)), limit),
        )
        return [address for (address,) in rows]

    def has_due(self, channel: Channel, now: float) -> bool:
        return bool(self.value("SELECT 1 FROM queue WHERE channel = ? AND due <= ?", channel, now))

    def is_empty(self) -> bool:
        return not self.value("SELECT 1 FROM queue")

    def next_queue(self, channel: Channel, address: str, now: float) -> tuple[Queue, int]:
        """The queue of a recipient that has the next turn, and how often it was postponed."""
        ((lane, failures),) = self.db.execute(
            f"SELECT lane, failures FROM queue WHERE {RECIPIENT} AND due <= ? "
            "ORDER BY turn LIMIT 1",
            (channel, address, now),
        )
        return Queue(channel, address, lane), failures

    def head(self, queue: Queue) -> int | None:
        """The id of a queue's oldest notice, ignoring those that were set aside."""
        row: int | None = self.value(
            f"SELECT min(id) FROM notice WHERE {QUEUE} AND is_refused = 0", *queue
        )
        return row

    def next_notice(self, queue: Queue) -> int | None:
        """The id of the notice that a queue sends in its turn. A recipient must get the notices
        about one number in order, so this may be an older one from another lane."""
        row, earlier = None, self.head(queue)
        while earlier:
            row = earlier
            earlier = self.value(
                "SELECT min(other.id) FROM about AS own CROSS JOIN about AS other "
                "USING (number) CROSS JOIN notice ON notice.id = other.id WHERE "
                f"own.id = ? AND other.id < own.id AND {RECIPIENT} AND NOT is_refused",
                row,
                queue.channel,
                queue.address,
            )
        return row

    def content(self, row: int) -> Content:
        content: Content = json.loads(self.value("SELECT content FROM notice WHERE id = ?", row))
        return content

    def delivered(self, channel: Channel, row: int) -> None:
        self.db.execute("DELETE FROM notice WHERE id = ?", (row,))
        self.db.execute("REPLACE INTO delivery VALUES (?, ?)", (channel, time.time()))
        self.has_traces = True

    def turned_down(self, row: int, set_aside: bool) -> None:
        """Note that a notice has failed because of its recipient. If it is set aside, later
        notices overtake it until its queue is postponed."""
        self.db.execute("UPDATE notice SET is_refused = ? WHERE id = ?", (set_aside, row))
        self.db.execute(
            "INSERT OR IGNORE INTO refusal SELECT id, ? FROM notice WHERE id = ?",
            (time.time(), row),
        )

    def is_turned_down(self, queue: Queue) -> bool:
        query = f"SELECT 1 FROM notice CROSS JOIN refusal USING (id) WHERE {RECIPIENT}"
        return bool(self.value(query, queue.channel, queue.address))

    def expire(self, queue: Queue) -> int:
        """Give up the old notices of a queue, and return how many there were."""
        n_expired = self.db.execute(
            f"DELETE FROM notice WHERE {QUEUE} AND queued < ?", (*queue, time.time() - GIVE_UP_S)
        ).rowcount
        self.has_traces |= n_expired > 0
        return n_expired

    def move_to_back(self, queue: Queue, failures: int, wait_s: float | None) -> None:
        """End a queue's turn, and postpone it unless `wait_s` is None."""
        due = 0.0
        if wait_s is not None:
            due = time.time() + wait_s
            self.db.execute(
                f"UPDATE notice SET is_refused = false WHERE {QUEUE} AND is_refused = 1", queue
            )
        self.db.execute(f"DELETE FROM queue WHERE {QUEUE}", queue)
        if self.head(queue):
            self.db.execute(
                "INSERT INTO queue VALUES (NULL, ?, ?, ?, ?, ?)", (*queue, due, failures)
            )
        else:
            self.has_traces = True

    def keep_place(self, queue: Queue) -> None:
        """Count a queue among the retries that are due, without losing its place there."""
        self.db.execute(
            f"UPDATE queue SET due = ? WHERE {QUEUE} AND due = 0", (time.time(), *queue)
        )

    def wake(self, channel: Channel, with_turned_down: bool) -> None:
        """Make the postponed queues of a channel due."""
        self.db.execute(
            "UPDATE queue SET due = 1 WHERE channel = :channel AND due > 1 AND (:all OR address "
            f"NOT IN (SELECT address FROM {REFUSALS} WHERE channel = :channel))",
            {"channel": channel, "all": with_turned_down},
        )

    # --- metrics

    def backlog(self, channel: Channel) -> Backlog:
        ((queued, oldest, refused),) = self.db.execute(
            "SELECT count(*), min(queued) FILTER (WHERE NOT is_dead), "
            "count(*) FILTER (WHERE is_dead) FROM (SELECT queued, address IN "
            f"(SELECT address FROM {REFUSALS} WHERE channel = :channel) AS is_dead "
            "FROM notice WHERE channel = :channel)",
            {"channel": channel},
        )
        in_a_row = self.value(
            f"SELECT count(*) FROM (SELECT min(at) AS since FROM {REFUSALS} WHERE channel = ? "
            "GROUP BY address) WHERE since > coalesce((SELECT at FROM delivery WHERE channel = ?), 0)",
            channel,
            channel,
        )
        return Backlog(queued, time.time() - oldest if oldest else 0, refused, in_a_row)
