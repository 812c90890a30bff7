"""Decides whose notice is sent next, and what follows from each attempt.

A carrier can cause any number of notices about its own numbers, to any address. It could use
them to delay the warning about a port order that it has placed. To prevent that, notices are
divided into lanes, one for each pair of a number's holder and its gaining carrier. A recipient
has a queue for each lane. The lanes take turns to use a free thread. Within a lane the
recipients take turns, and so do the queues of one recipient. Each turn sends one notice. A
recipient gets at most one thread, so one that hangs delays nobody else."""

import collections
import contextlib
import dataclasses
import math
import random
import threading
import time
from collections.abc import Iterable, Iterator, Sequence

from .channels import Channels
from .events import Event, holder_of, is_about_port
from .failures import ChannelDown, Deferred, Failure, Held, Refused, describe
from .notice import CHANNELS, Channel, Notice
from .pace import SENDERS_MAX, WAIT_MAX_S, Pace
from .process import log, start
from .queues import Queue, Queues
from .sms import segments

# A gateway may fail for one recipient only, and make that look like an outage. So a queue that
# has collected so many strikes is postponed instead of pausing its channel. A short pause, as at
# a rate limit, counts as one strike, and a long one as LONG_STRIKES.
STRIKES_MAX = 20
LONG_STRIKES = 4
LONG_S = 2
JITTER = 0.25  # keeps queues that failed together from retrying together
OUTAGE_S = 10  # a channel that takes nothing for longer is down, not just busy
REPORT_S = 60  # how often a failure of a channel is logged while its reason stays the same
ERASE_S = 1  # how often the traces of delivered notices are erased
STOP_S = 5  # how long to wait for attempts in progress before exiting
COMMITTED_STOP_S = 60  # the same if a person would get a duplicate; systemd waits 90 s


@dataclasses.dataclass
class Attempt:
    lane: str
    is_retry: bool
    is_committed: bool = False  # whether the other side may have the notice


class Line:
    """The state of one channel."""

    def __init__(self, lanes: Iterable[str], rate: float) -> None:
        self.lanes = collections.OrderedDict.fromkeys(lanes)  # the first has the next turn
        self.busy: dict[str, Attempt] = {}  # by address
        self.pace = Pace(rate)
        self.reported = "", -math.inf  # the last failure of the channel in the log, and when


class Outbox:
    def __init__(self, queues: Queues, channels: Channels, sms_rate: float = math.inf) -> None:
        self.channels = channels
        self.changed = threading.Condition()  # guards the members below
        self.queues = queues
        self.lines = {
            channel: Line(queues.lanes(channel), sms_rate if channel == "sms" else math.inf)
            for channel in CHANNELS
        }
        self.strikes: collections.Counter[Queue] = collections.Counter()
        self.dropped: collections.Counter[tuple[Channel, str]] = collections.Counter()  # by reason
        self.n_held = 0  # only an SMS gateway holds notices
        self.is_stopping = False
        with self.transaction():  # a restart often follows a repair
            for channel in CHANNELS:
                queues.wake(channel, with_turned_down=True)

    @contextlib.contextmanager
    def transaction(self) -> Iterator[Queues]:
        with self.changed, self.queues.db:
            yield self.queues
            self.changed.notify_all()

    def add(
        self, feed: str, notices: Sequence[Notice], cursor: str, events: Sequence[Event] = ()
    ) -> None:
        """Queue notices and advance a feed's cursor, in one transaction. Of the `events`, those
        that end orders may make queued notices superfluous."""
        with self.transaction() as queues:
            allowed = {}  # an event counts once toward the daily limit, for all its contacts
            for notice in notices:
                lane = "staff"
                if notice.about:
                    event, key = notice.about[0], (notice.channel, notice.content["event"])
                    if not self.channels.can_reach(notice):
                        self.drop_unreachable(notice.channel, event)
                        continue
                    if key not in allowed:
                        allowed[key] = queues.is_within_limit(notice.channel, event)
                    if not allowed[key]:
                        continue
                    lane = f"{holder_of(event)} {event.get('to')}"
                queues.add(notice, lane)
                self.lines[notice.channel].lanes.setdefault(lane)
            queues.drop_ended(events)
            queues.set_cursor(feed, cursor)

    def drop_unreachable(self, channel: Channel, event: Event) -> None:
        """Log and count a notice that the options give no way to send, if it is about a port."""
        if is_about_port(event):
            self.dropped[channel, "no-channel"] += 1
            option = "--sms-allow" if channel == "sms" else "--mail-from"
            log(f"{channel} for event {event['id']}: not sent; see {option}")

    # --- a turn

    def start_turn(self, channel: Channel) -> bool:
        """Find the first lane in which a queue is due and its recipient is not busy. Start a
        thread that sends one notice to that recipient. Return whether there was such a lane.
        Retries go first, but may use only half of the threads. Around a pause, and on a channel
        with a fixed rate, chance decides instead, so that neither faulty recipients nor a flood of
        new ones get every attempt."""
        line, now = self.lines[channel], time.time()
        busy = line.busy
        if len(busy) >= SENDERS_MAX or time.monotonic() < line.pace.ready_at():
            return False
        may_retry = sum(attempt.is_retry for attempt in busy.values()) < SENDERS_MAX // 2
        order = [True, False]
        if line.pace.rate < math.inf or line.pace.is_limited(time.monotonic()):
            random.shuffle(order)
        for lane in line.lanes:
            for is_retry in order if may_retry else [False]:
                for address in self.queues.recipients(channel, lane, now, is_retry, len(busy) + 1):
                    if address not in busy:
                        busy[address] = Attempt(lane, is_retry)
                        line.lanes.move_to_end(lane)
                        line.pace.start(time.monotonic())
                        start(self.take_turn, channel, address, now)
                        return True
        return False

    def take_turn(self, channel: Channel, address: str, now: float) -> None:
        line = self.lines[channel]
        with self.changed:
            queue, failures = self.queues.next_queue(channel, address, now)
            row = self.queues.next_notice(queue)
            notice = Notice(channel, address, self.queues.content(row)) if row else None
            n_segments = len(segments(notice.content["text"])) if notice and channel == "sms" else 0
            line.pace.charge(n_segments - 1)
        error = self.send(notice) if notice else None
        with self.transaction() as queues:
            if isinstance(error, Refused):  # it has not entered the gateway's queue
                line.pace.charge(-n_segments)
            if row and notice and error:
                self.report(queue, notice, error)
                self.settle(queue, row, failures, error)
            elif row:
                self.delivered(queue, row)
            else:
                line.pace.declined()
                self.go_on(queue, failures)
            if not queues.has_lane(channel, queue.lane):
                del line.lanes[queue.lane]
            del line.busy[address]

    def send(self, notice: Notice) -> Exception | None:
        def commit() -> None:
            with self.changed:
                if self.is_stopping:
                    raise ChannelDown("e164-notify is stopping")
                self.lines[notice.channel].busy[notice.address].is_committed = True

        try:
            self.channels.send(notice, commit)
        except Held as held:
            log(f"{notice.channel} for event {notice.content['event']}: {held}")
            with self.changed:
                self.n_held += 1
        except Exception as error:  # a gateway may send anything
            return error
        return None

    def report(self, queue: Queue, notice: Notice, error: Exception) -> None:
        line, now = self.lines[queue.channel], time.monotonic()
        text = describe(error, queue.address)
        if not isinstance(error, ChannelDown) or self.strikes[queue] >= STRIKES_MAX:
            log(f"{queue.channel} for event {notice.content['event']}: {text}; will retry")
        elif text != line.reported[0] or now >= line.reported[1] + REPORT_S:
            line.reported = text, now
            log(f"{queue.channel} is paused: {text}; will retry")

    def delivered(self, queue: Queue, row: int) -> None:
        pace = self.lines[queue.channel].pace
        if pace.failing_for() > OUTAGE_S:  # the outage has ended, so no queue need wait longer
            self.queues.wake(queue.channel, with_turned_down=False)
            for struck in [one for one in self.strikes if one.channel == queue.channel]:
                del self.strikes[struck]
        pace.delivered()
        self.queues.delivered(queue.channel, row)
        del self.strikes[queue]
        self.go_on(queue, 0)

    def settle(self, queue: Queue, row: int, failures: int, error: Exception) -> None:
        """Charge a failure to the channel or to the recipient."""
        line, now = self.lines[queue.channel], time.monotonic()
        asked_s = error.wait_s if isinstance(error, Failure) else None
        is_new_deferral = failures == 0 and not isinstance(error, (Refused, ChannelDown))
        may_pause = queue.channel != "webhook" and self.strikes[queue] < STRIKES_MAX
        if may_pause and (
            isinstance(error, ChannelDown) or (is_new_deferral and line.pace.is_to_blame(now))
        ):
            # The lane that meets a rate limit keeps its turn. Otherwise the limit could fall
            # on the same lane in every round.
            lane = line.busy[queue.address].lane
            if line.pace.failing_since is None and lane in line.lanes:
                line.lanes.move_to_end(lane, last=False)
            line.pace.pause(now, asked_s)
            self.strikes[queue] += LONG_STRIKES if line.pace.failing_for() > LONG_S else 1
            self.queues.keep_place(queue)
            return
        line.pace.declined()
        if queue.channel != "webhook" and isinstance(error, (Refused, Deferred)):
            self.queues.turned_down(row, set_aside=isinstance(error, Refused))
        if isinstance(error, Refused):  # a refused notice must not hold up a warning
            self.go_on(queue, failures)
        else:
            self.postpone(queue, failures, asked_s)

    def go_on(self, queue: Queue, failures: int) -> None:
        """Let a queue have another turn, unless it has only refused notices left."""
        if self.queues.head(queue):
            self.queues.move_to_back(queue, failures, wait_s=None)
        else:
            self.postpone(queue, failures, None)

    def postpone(self, queue: Queue, failures: int, asked_s: float | None) -> None:
        """Give up a queue's old notices, and let the others wait twice as long as last time."""
        reason = "refused" if self.queues.is_turned_down(queue) else "expired"
        if n_lost := self.queues.expire(queue):
            self.dropped[queue.channel, reason] += n_lost
            log(f"{queue.channel}: gave up on {n_lost} notices")
        own_s = min(1 << failures, WAIT_MAX_S) * random.uniform(1 - JITTER, 1)
        wait_s = max(own_s, min(asked_s or 0, WAIT_MAX_S))
        self.queues.move_to_back(queue, failures + 1, wait_s)
        if not self.queues.head(queue):
            del self.strikes[queue]

    # --- the threads that wait

    def dispatch(self) -> None:
        erase_at = 0.0
        with self.changed:
            while not self.is_stopping:
                now = time.monotonic()
                for channel in CHANNELS:
                    while self.start_turn(channel):
                        pass
                if now >= erase_at:
                    self.queues.erase_traces()
                    erase_at = now + ERASE_S
                ready = [line.pace.ready_at() for line in self.lines.values()]
                self.changed.wait(min(at for at in [erase_at, *ready] if at > now) - now)

    def attempts(self) -> list[Attempt]:
        return [attempt for line in self.lines.values() for attempt in line.busy.values()]

    def drain(self) -> bool:
        """Wait until every queue is empty, is postponed, or belongs to a channel that is down.
        Return whether all notices were delivered."""

        def is_done() -> bool:
            return not self.attempts() and all(
                line.pace.failing_for() > OUTAGE_S or not self.queues.has_due(channel, time.time())
                for channel, line in self.lines.items()
            )

        with self.changed:
            self.changed.wait_for(is_done)
            return self.queues.is_empty()

    def stop(self) -> None:
        """Let attempts in progress end, so that a restart repeats none."""

        def n_committed() -> int:
            return sum(attempt.is_committed for attempt in self.attempts())

        with self.changed:
            self.is_stopping = True
            if not self.changed.wait_for(lambda: not self.attempts(), STOP_S) and n_committed():
                log(f"waiting for the replies to {n_committed()} notices")
                self.changed.wait_for(lambda: not n_committed(), COMMITTED_STOP_S - STOP_S)
            self.queues.erase_traces()
