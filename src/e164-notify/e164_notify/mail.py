"""Sends mail through a relay, by SMTP (RFC 5321)."""

import contextlib
import email.message
import email.utils
import io
import smtplib
from collections.abc import Callable
from typing import Any

from .failures import ChannelDown, Deferred, Failure, Refused
from .notice import Content, fingerprint

# Section 4.5.3.2 asks for ten minutes after the end of the message, and for at most five after
# each other command. A client that hangs up sooner makes a slow relay deliver twice.
REPLY_S = 300
CONFIRMATION_S = 600
QUIT_S = 1  # the outcome is known by then
REPLIES_MAX = 1024 * 1024  # bytes of all replies in a session


class Replies(io.BufferedReader):
    """What a relay sends. smtplib limits the length of a line, but not the lines of a reply."""

    n_read = 0

    def readline(self, size: int | None = -1) -> bytes:
        line = super().readline(size)
        self.n_read += len(line)
        if self.n_read > REPLIES_MAX:
            raise OSError(f"the relay's replies are longer than {REPLIES_MAX >> 20} MiB")
        return line


class Session(smtplib.SMTP):
    """A connection that knows how far its mail has got. It introduces itself as smtplib does
    by default: with the host's full name, or else with its address (4.1.4)."""

    def __init__(self, commit: Callable[[], None]) -> None:
        super().__init__(timeout=REPLY_S)
        self.commit = commit
        self.has_named_recipient = False

    def getreply(self) -> tuple[int, bytes]:
        if self.file is None and self.sock:
            self.file = Replies(self.sock.makefile("rb", buffering=0))
        return super().getreply()

    def rcpt(self, *arguments: Any, **keywords: Any) -> tuple[int, bytes]:
        self.has_named_recipient = True
        return super().rcpt(*arguments, **keywords)

    def data(self, msg: Any) -> tuple[int, bytes]:
        self.commit()
        self.wait_up_to(CONFIRMATION_S)
        return super().data(msg)

    def wait_up_to(self, timeout_s: float) -> None:
        if self.sock:
            self.sock.settimeout(timeout_s)

    def failure(self, code: int, reply: bytes | str) -> Failure:
        """A reply concerns the recipient only once the relay knows who that is. The code 421
        closes the connection, whichever command it answers (3.8)."""
        text = (
            f"SMTP {code} {reply.decode(errors='replace') if isinstance(reply, bytes) else reply}"
        )
        if code == 421 or not self.has_named_recipient:
            return ChannelDown(text)
        return Refused(text) if code >= 500 else Deferred(text)

    def end(self) -> None:
        """Say QUIT, also after a refusal (4.1.1.10)."""
        with contextlib.closing(self), contextlib.suppress(OSError):
            self.wait_up_to(QUIT_S)
            self.quit()


def message_of(sender: str, address: str, content: Content) -> email.message.EmailMessage:
    message = email.message.EmailMessage()
    message["From"] = sender
    message["To"] = address
    # Break up "=?". Otherwise the email library would decode an encoded word
    # (RFC 2047) in a carrier's name, which could put a line break into the header.
    message["Subject"] = content["subject"].replace("=?", "= ?")
    message["Date"] = email.utils.formatdate(usegmt=True)
    domain = email.utils.parseaddr(sender)[1].rpartition("@")[2]
    message["Message-ID"] = f"<{fingerprint(address, content)}@{domain}>"
    message["Auto-Submitted"] = "auto-generated"
    message.set_content(content["text"] + "\n", cte="quoted-printable")
    return message


def send(
    relay: tuple[str, int], sender: str, address: str, content: Content, commit: Callable[[], None]
) -> None:
    """Send one mail. `commit` is called before the relay gets the message."""
    message, session = message_of(sender, address, content), Session(commit)
    try:
        code, greeting = session.connect(*relay)
        if code != 220:
            raise session.failure(code, greeting)
        session.send_message(message)
    except smtplib.SMTPRecipientsRefused as error:
        raise session.failure(*next(iter(error.recipients.values()))) from None
    except smtplib.SMTPResponseException as error:
        raise session.failure(error.smtp_code, error.smtp_error) from None
    except smtplib.SMTPNotSupportedError as error:  # an address that is not ASCII
        raise Refused(str(error)) from None
    except OSError as error:
        if session.has_named_recipient:
            raise
        raise ChannelDown(str(error)) from None
    finally:
        session.end()
