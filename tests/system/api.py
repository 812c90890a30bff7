"""The client of the HTTP API for all tests. It validates every answer against
doc/openapi.yaml.

    api.Client(registrar)            without a key, at listen.http
    api.Client(registrar, key)       key: update_bed.Key, or a key file's text
    api.operator(registrar)          on the control socket
"""

import base64
import collections
import functools
import gzip
import http.client
import json
import os
import re
import socket

import jsonschema
import yaml

import bed

Answer = collections.namedtuple("Answer", "status body headers")


def closed(node):
    """The same schemas, except that members which they do not name fail."""
    if isinstance(node, list):
        return [closed(item) for item in node]
    if not isinstance(node, dict):
        return node
    made = {name: closed(value) for name, value in node.items()}
    if node.get("type") == "object" and "properties" in node:
        made.setdefault("additionalProperties", False)
    return made


@functools.cache
def contract():
    with open(os.path.join(bed.Options.top, "doc/openapi.yaml")) as text:
        return closed(yaml.load(text, getattr(yaml, "CSafeLoader",
                                              yaml.SafeLoader)))


def validate(method, path, status, kind, body):
    """Fail unless the contract allows this answer."""
    response = {"$ref": "Problem"}
    paths = contract()["paths"]
    # as in OpenAPI, a path without a template comes first
    for template in sorted(paths, key=lambda one: one.count("{")):
        operation = paths[template].get(method.lower())
        if operation and re.fullmatch(re.sub("{[^}]*}", "[^/]+", template),
                                      path.split("?")[0]):
            known = operation["responses"]
            response = known[str(status)] if status < 400 else \
                known.get(str(status), response)
            break
    else:
        assert status >= 400, f"the contract has no {method} {path}"
    if "$ref" in response:
        name = response["$ref"].split("/")[-1]
        response = contract()["components"]["responses"][name]
    if "content" in response or body is not None:
        content = response["content"]
        jsonschema.Draft202012Validator({
            **content.get(kind, content.get("*/*", {}))["schema"],
            "components": contract()["components"]}).validate(body)


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("localhost")
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(bed.PATIENCE)
        self.sock.connect(self.path)


def basic(key):
    """The Authorization field for a key, or for "name:secret"."""
    if not isinstance(key, str):
        key = f"{key.name}:{key.secret}"
    elif found := re.search(r'key "?([^" ]+).*secret "([^"]+)"', key, re.S):
        key = ":".join(found.groups())
    return "Basic " + base64.b64encode(key.encode()).decode()


class Client:
    def __init__(self, registrar, key=None, headers=None, connect=None):
        self.headers = dict(headers or {})
        if key is not None:
            self.headers["Authorization"] = basic(key)
        self.connect = connect or (lambda: http.client.HTTPConnection(
            bed.LOOPBACK, registrar.http_port, timeout=bed.PATIENCE))

    def call_once(self, method, path, body=None, headers=None):
        """An Answer. A dict is sent as JSON. The body is parsed if it is JSON,
        a list if it is lines of JSON, and text otherwise."""
        fields = {"Content-Type": "application/json", **self.headers,
                  **(headers or {})}
        if isinstance(body, dict):
            body = json.dumps(body)
        own = self.connect()
        try:
            own.request(method, path,
                        body.encode() if isinstance(body, str) else body,
                        fields)
            answer = own.getresponse()
            got = answer.read()
        finally:
            own.close()
        if got and answer.getheader("Content-Encoding") == "gzip":
            got = gzip.decompress(got)
        got = got.decode(errors="replace") or None
        kind = (answer.getheader("Content-Type") or "").split(";")[0]
        if re.search("[/+]json$", kind):
            got = json.loads(got)
        elif kind:
            got = got or ""
        validate(method, path, answer.status, kind, got)
        if kind == "application/x-ndjson":
            got = [json.loads(line) for line in got.splitlines()]
        return Answer(answer.status, got, answer.headers)

    def call(self, *args, **kwargs):
        """Again after 503, and if a PIN found no turn on a busy machine."""
        def decided():
            got = self.call_once(*args, **kwargs)
            has_no_turn = got.status == 429 and "PINs at the same time" in str(got.body)
            return None if got.status == 503 or has_no_turn else got
        return bed.until("a decision", decided)

    def ok(self, method, path, body=None, headers=None):
        """The body of an answer that must be a success."""
        got = self.call(method, path, body, headers)
        if got.status >= 300:
            raise bed.Failure(f"{method} {path}: {got.status} {got.body}")
        return got.body

    def get(self, path, headers=None):
        return self.ok("GET", path, None, headers)

    def refusal(self, *args, **kwargs):
        """(status, error code or None)"""
        got = self.call(*args, **kwargs)
        return got.status, got.body["code"] if got.status >= 400 else None


def operator(registrar):
    return Client(registrar, connect=lambda: UnixConnection(
        os.path.join(registrar.directory, "control.sock")))
