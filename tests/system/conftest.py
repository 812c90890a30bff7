"""Lets pytest run the system tests: pytest tests/system --builddir build -m 'not slow'."""

import pytest

from fixtures import fixture


def pytest_addoption(parser):
    parser.addoption("--builddir", default="build", help="where e164d was built (default: build)")
    parser.addoption("--long", action="store_true", help="test with more data")


def pytest_configure(config):
    config.addinivalue_line("markers", "slow: left out of the quick run")
    fixture.configure(config.option.builddir, is_long=config.option.long)


def pytest_itemcollected(item):
    if fixture.is_slow(item.cls, item.name):
        item.add_marker("slow")


@pytest.fixture(autouse=True, scope="class")
def clean_up():
    """All tests share one process, and their files together would fill a disk."""
    yield
    fixture.clean_up()


@pytest.fixture(autouse=True)
def no_failed_assertions():
    yield
    fixture.check_no_failed_assertions()
