"""Advice works: whoever does what a refusal says gets what they wanted. The stories are in advice/,
and fixtures/advice.py explains their notation."""

import unittest

from fixtures import advice, fixture


class Users(unittest.TestCase):
    def follow(self, name):
        stories = advice.read_stories(name)
        registry = advice.Registry(len(stories))
        self.addCleanup(registry.registrar.stop)
        for place, (title, lines) in enumerate(stories, advice.FIRST_PLACE):
            with self.subTest(title):
                advice.Story(registry, place).play(lines)

    def test_numbering(self):
        self.follow("numbering")

    def test_routes(self):
        self.follow("routes")

    def test_ports_and_keys(self):
        self.follow("access")

    def test_imports(self):
        self.follow("imports")

    def test_commands_and_calls(self):
        self.follow("requests")


class Operator(unittest.TestCase):
    def test_setup_and_operation(self):
        for title, lines in advice.read_stories("operator"):
            with self.subTest(title):
                advice.Story(advice.Machine(), advice.FIRST_PLACE).play(lines)
            fixture.clean_up()
