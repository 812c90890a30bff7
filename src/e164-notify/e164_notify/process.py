"""What every part needs of the process: its log, its threads, and files with secrets."""

import sys
import threading
from collections.abc import Callable
from typing import NoReturn

FILE_MAX = 1024 * 1024  # characters of a key, a secret, or the texts


def log(text: str) -> None:
    sys.stderr.write(f"e164-notify: {text}\n")


def fail(text: str) -> NoReturn:
    """End the program with the status 1, from any thread."""
    sys.exit(f"e164-notify: {text}")


def start(function: Callable[..., object], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def read_text(path: str) -> str:
    try:
        with open(path, encoding="utf-8-sig") as file:
            text = file.read(FILE_MAX + 1)
    except UnicodeError:
        raise OSError(f"{path}: expected text in UTF-8") from None
    if len(text) > FILE_MAX:
        raise OSError(f"{path}: more than {FILE_MAX:,} characters: check that it is the right file")
    return text


def read_secret(path: str) -> str:
    """The first line of a file. Callers read it at each use, so that the operator can
    replace a secret without a restart."""
    if not (secret := read_text(path).partition("\n")[0].strip()):
        raise OSError(f"{path}: expected a secret on line 1")
    return secret
