"""The remedies that refusals name to a provider do work."""

from commands import test_stock_commands as stock


class Advice(stock.Provider):
    def test_ported_in_numbers_are_recorded_and_then_imported(self):
        self.registrar.ctl("carrier", "set", "A", "outside_ports=yes")
        numbers = [f"+31105550{i:03}" for i in range(0, 400, 2)]
        rows = "".join(f"{number},{stock.SBC2},Ann\n" for number in numbers)
        table = f"number,route,assignee\n{rows}"
        done = self.by("import", "-", "--format", "csv", input=table, expect=1)
        self.assertIn("e164ctl port --list FILE route=URI", done.stdout + done.stderr)
        self.by("port", "--list", "-", f"route={stock.SBC1}", input=table)
        self.by("import", "-", "--format", "csv", input=table)
        found = stock.rows(self.by("export", "--where", f"route={stock.SBC2}"))
        self.assertEqual([row["assignee"] for row in found], ["Ann"] * 200)

    def test_a_part_of_a_block_is_given_up(self):
        said = self.registrar.ctl("release", "+31207509*", expect=1).stderr
        self.assertIn("'reserve --reason returned --force'", said)
        self.registrar.ctl("reserve", "+31207509*", "--reason", "returned", "--force")
        self.assertEqual(self.client.get("/v1/numbers/+31207509000")["status"], "reserved")
