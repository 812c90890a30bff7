"""The version of the program. make install replaces this file."""

VERSION = "uninstalled"
