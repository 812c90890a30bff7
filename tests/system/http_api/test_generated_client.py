"""A TypeScript client that is generated from doc/openapi.yaml allocates and
ports a number. The test installs its tools with npm."""

import os
import shutil
import unittest

from fixtures import fixture, update_fixture

PACKAGES = (
    "openapi-typescript@7.13.0",
    "openapi-fetch@0.17.0",
    "typescript@5.9.3",  # the generator uses it as a library, and accepts no later major version
    "compiler@npm:typescript@7.1.2",
)


@fixture.slow
class Generated(unittest.TestCase):
    def build(self):
        """The path of the compiled program."""
        where = fixture.scratch()

        def node(script, *words):
            fixture.run([fixture.tool("node"), f"node_modules/{script}", *words], cwd=where)

        with open(f"{where}/package.json", "w") as out:
            out.write('{"type": "module"}\n')
        fixture.run(
            [
                fixture.tool("npm"),
                "install",
                "--no-audit",
                "--no-fund",
                "--ignore-scripts",
                "--prefer-offline",
                *PACKAGES,
            ],
            cwd=where,
            env=fixture.USER_ENVIRONMENT,
        )
        shutil.copy(os.path.join(os.path.dirname(__file__), "generated_client.ts"), where)
        node(
            "openapi-typescript/bin/cli.js",
            os.path.abspath(f"{fixture.Options.top}/doc/openapi.yaml"),
            "-o",
            "schema.ts",
        )
        node(
            "compiler/bin/tsc",
            "--strict",
            "--skipLibCheck",
            "--target",
            "es2022",
            "--module",
            "nodenext",
            "generated_client.ts",
        )
        return f"{where}/generated_client.js"

    def test_it_allocates_and_ports(self):
        program = self.build()
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        self.addCleanup(registrar.stop)
        registrar.hurry_hasher()
        registrar.ctl("pool", "open", "1201", "--digits", "11")
        keys = [
            update_fixture.Key(
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678")
        ]
        done = fixture.run(
            [
                fixture.tool("node"),
                program,
                registrar.url,
                *(f"{key.name}:{key.secret}" for key in keys),
                "+12015550123",
            ]
        )
        self.assertEqual(done.stdout, "completed 1510 5678 5678 sip:12015550123@second.example\n")
