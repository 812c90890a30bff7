"""How fast a channel may send.

A rate limit or an outage belongs to the channel, not to a recipient. So the whole channel
pauses, and then tries one notice. Each delivery lets it try two more, as in TCP's slow start.

An SMS gateway may hide its limit: it accepts every message at once, and sends them in order from a
queue of its own, where a warning cannot overtake. So the next message is held back until the
segments before it have had the time to leave.

All times are seconds on the monotonic clock."""

import math
import random

SENDERS_MAX = 32  # attempts in progress on one channel
# A pause lasts a quarter of the time for which the channel has been failing. That finds the
# rate of a busy gateway closely, and spares one that is down.
PAUSE_MIN_S = 0.25
PAUSE_MAX_S = 5
JITTER = 0.04  # the share by which a pause may be longer; it is lost to a rate limit
WAIT_MAX_S = 600  # the longest wait that the other side can ask for
PROBE_S = 1  # an attempt that takes longer does not hold up the next
DEFERRALS_MAX = 5  # if so many recipients in a row are deferred, the channel is to blame
LIMITED_S = 5  # for so long after a pause, a channel counts as being at its limit


class Pace:
    def __init__(self, rate: float) -> None:
        self.rate = rate  # segments a second, or infinity
        self.drained_at = -math.inf  # when the gateway will have sent all that it has got
        self.credit = SENDERS_MAX  # how many attempts may begin at once
        self.started_at = -math.inf  # of the latest attempt
        self.paused_until = -math.inf
        self.failing_since: float | None = None
        self.n_deferred = 0  # recipients since the last delivery

    def ready_at(self) -> float:
        """When the next attempt may begin."""
        at = max(self.paused_until, self.drained_at)
        return at if self.credit > 0 else max(at, self.started_at + PROBE_S)

    def failing_for(self) -> float:
        """How long the channel will have been failing when its pause ends."""
        return 0 if self.failing_since is None else self.paused_until - self.failing_since

    def is_limited(self, now: float) -> bool:
        return now < self.paused_until + LIMITED_S

    def start(self, now: float) -> None:
        """Begin an attempt. It counts as one segment until `charge` corrects that."""
        self.credit, self.started_at = max(self.credit - 1, 0), now
        self.drained_at = now + 1 / self.rate

    def charge(self, n_segments: int) -> None:
        """Count more segments against the rate, or fewer if the number is negative."""
        self.drained_at += n_segments / self.rate

    def delivered(self) -> None:
        self.credit = min(self.credit + 2, SENDERS_MAX)
        self.failing_since, self.n_deferred = None, 0

    def declined(self) -> None:
        """An attempt has failed for a reason that concerns only its recipient."""
        self.credit = min(self.credit + 1, SENDERS_MAX)

    def is_to_blame(self, now: float) -> bool:
        """Count the first deferral of a recipient. Return whether every recipient seems to get
        one, as from a relay that limits recipients instead of messages."""
        self.n_deferred += 1
        return self.n_deferred >= DEFERRALS_MAX or self.is_limited(now)

    def pause(self, now: float, asked_s: float | None) -> None:
        """Pause after a failure of the channel. `asked_s` is the wait that it has asked for."""
        if self.failing_since is None:
            self.failing_since = now
        own_s = min(max((now - self.failing_since) / 4, PAUSE_MIN_S), PAUSE_MAX_S)
        wait_s = max(own_s, min(asked_s or 0, WAIT_MAX_S))
        # Attempts that were in progress when the pause began do not add their jitter.
        if now >= self.paused_until or now + wait_s > self.paused_until + PAUSE_MIN_S:
            self.paused_until = now + wait_s * random.uniform(1, 1 + JITTER)
        self.credit = 1
