"""Hands a notice to the channel that the options name for it."""

import sys
from collections.abc import Callable

from . import mail, webhook
from .failures import ChannelDown, Deferred
from .notice import Content, Notice
from .options import Options
from .web import without_login


class Channels:
    def __init__(self, options: Options) -> None:
        self.options = options
        self.webhooks = {without_login(url): (url, path) for url, path in options.webhook}

    def can_reach(self, notice: Notice) -> bool:
        """Whether the options give a way to send a notice to a subscriber."""
        if notice.channel == "sms":
            return notice.address.startswith(tuple(self.options.sms_allow))
        return bool(self.options.mail_from)

    def send(self, notice: Notice, commit: Callable[[], None]) -> None:
        """Send a notice, or raise an exception (failures.py). `commit` is called at the point
        after which a person would get a duplicate if the program did not wait for the reply.
        A notice that an earlier run has queued may find its option gone."""
        options, (channel, address, content, _) = self.options, notice
        if options.dry_run:
            show(address, content)
        elif channel == "mail" and options.mail_from:
            mail.send(options.smtp, options.mail_from, address, content, commit)
        elif channel == "sms" and options.sms_allow:
            commit()
            options.gateway.send(address, content)
        elif channel != "webhook":
            raise ChannelDown("the options no longer name this channel")
        elif address in self.webhooks:
            webhook.send(*self.webhooks[address], content)
        else:
            raise Deferred("the options no longer name this URL")


def show(address: str, content: Content) -> None:
    subject = f"Subject: {content['subject']}\n" if "subject" in content else ""
    sys.stdout.write(f"To: {address}\n{subject}\n{content['text']}\n\n")
    sys.stdout.flush()
