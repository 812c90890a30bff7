"""A small file of ranges must not take all the memory or disk space of a registrar."""

import unittest

from fixtures import fixture, sheets


class Ranges(sheets.Registry):
    def refusal(self, head, values):
        lines = (f"+1{area}2000000..+1{area}2999999{values}" for area in range(201, 220))
        done = self.send(sheets.text_of((head, *lines)), ocn="A", assignments=True, dry_run=True)
        self.assertFalse(done.result["ok"])
        (error,) = done.of_type("error")
        return error["line"], error["detail"]

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_the_authoritys_ranges_may_not_fill_the_memory(self):
        line, detail = self.refusal("number", "")
        self.assertEqual(line, 12)
        self.assertIn("more than 10000000 numbers and blocks", detail)
        self.load("number,ocn", "+12012000000..+12012000999,A", assignments=True)

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_the_authoritys_ranges_may_not_fill_the_disk(self):
        head = "number" + "".join(f",x-{i}" for i in range(10))
        line, detail = self.refusal(head, f",{'p' * 240}" * 10)
        self.assertEqual(line, 2)
        self.assertIn("expand to too much data", detail)
        part = "+12022000000..+12022000099" + f",{'p' * 240}" * 10
        self.load(head, part, ocn="A", assignments=True)
