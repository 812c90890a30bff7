"""Chromium without a window, driven by its DevTools protocol over two pipes."""

import base64
import itertools
import json
import os
import select
import subprocess

import bed

NUL = b"\0"
KEYS = {"Enter": 13, "Tab": 9, "Escape": 27, "ArrowDown": 40, "ArrowRight": 39,
        "End": 35}
MODIFIERS = {"Ctrl": 2, "Shift": 8}

# Finds what a person can use now: in the uppermost dialog, else on the page
# before its head. Nothing while the page works, except for its progress.
USABLE = """(selector => {
    const dialog = [...document.querySelectorAll('dialog[open]')].at(-1);
    if (document.querySelector('[inert], .wait, [aria-busy=true]') &&
        !dialog?.matches('.batch')) return [];
    return (dialog ? [dialog] : [...document.querySelectorAll('header, main')])
        .reverse().flatMap(part => [...part.querySelectorAll(selector)])
        .filter(one => one.checkVisibility());
})"""


class Page:
    """One page, and the keys of a person in front of it."""

    def __init__(self, time_zone="UTC", languages="en-US,en"):
        """DevTools could override both, but a new page may start before it
        gets the override."""
        to_browser, self.out = os.pipe()
        self.into, from_browser = os.pipe()
        # the browser reads descriptor 3 and writes descriptor 4
        script = f'exec "$@" 3<&{to_browser} 4>&{from_browser}'
        self.child = subprocess.Popen(
            [bed.tool("bash"), "-c", script, "sh", bed.tool("chromium"),
             "--headless=new", "--no-sandbox",
             "--disable-gpu", "--disable-dev-shm-usage",
             f"--accept-lang={languages}",
             "--disable-component-update", "--no-proxy-server",
             "--host-resolver-rules=MAP *.example 127.0.0.1, MAP * ~NOTFOUND, "
             "EXCLUDE localhost, EXCLUDE 127.0.0.1", "--hide-scrollbars",
             "--disable-features=BackForwardCache,SpareRendererForSitePerProcess",
             "--no-first-run", "--disable-background-networking",
             "--ignore-certificate-errors", "--remote-debugging-pipe",
             f"--user-data-dir={bed.scratch()}"],
            env={**os.environ, "TZ": time_zone},
            pass_fds=(to_browser, from_browser), stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(to_browser)
        os.close(from_browser)
        self.ids = itertools.count(1)
        self.rest = b""
        self.errors = []  # what the page's scripts threw, or the policy forbade
        self.session = None
        target = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", flatten=True,
                                 targetId=target["targetId"])["sessionId"]
        for domain in ("Page", "Runtime", "Log", "DOM"):
            self.call(f"{domain}.enable")
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)
        self.downloads = bed.scratch()
        self.call("Page.setDownloadBehavior", behavior="allow",
                  downloadPath=self.downloads)
        self.resize(1280)

    def message(self):
        while NUL not in self.rest:
            if not select.select([self.into], [], [], 2 * bed.PATIENCE)[0]:
                raise bed.Failure("the browser does not answer")
            data = os.read(self.into, 1 << 16)
            if not data:
                raise bed.Failure("the browser has ended")
            self.rest += data
        one, self.rest = self.rest.split(NUL, 1)
        return json.loads(one)

    def call(self, method, **params):
        number = next(self.ids)
        asked = {"id": number, "method": method, "params": params}
        if self.session:
            asked["sessionId"] = self.session
        os.write(self.out, json.dumps(asked).encode() + NUL)
        while True:
            got = self.message()
            if got.get("method") == "Runtime.exceptionThrown":
                self.errors.append(got["params"]["exceptionDetails"])
            if got.get("method") == "Log.entryAdded" and \
                    got["params"]["entry"]["level"] == "error" and \
                    got["params"]["entry"]["source"] != "network":
                self.errors.append(got["params"]["entry"]["text"])
            if got.get("id") == number:
                if "error" in got:
                    raise bed.Failure(f"{method}: {got['error']['message']}")
                return got["result"]

    def run(self, script):
        """The value of an expression, awaited."""
        done = self.call("Runtime.evaluate", expression=script,
                         awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in done:
            raise bed.Failure(f"{script}: {done['exceptionDetails']}")
        return done["result"].get("value")

    def until(self, what, script):
        """Wait until an expression is true; its value."""
        def value():
            try:
                return self.run(script)
            except bed.Failure as failure:
                if not str(failure).startswith("Runtime.evaluate"):
                    raise
                return None  # another document is being loaded
        try:
            return bed.until(what, value)
        except bed.Failure as failure:
            raise bed.Failure(f"{failure}\n{self.text()[:1500]}\n"
                              f"{self.errors}") from None

    def go(self, url):
        """Load a page anew."""
        # With the same query the browser would only follow the fragment.
        address, mark, fragment = url.partition("#")
        self.run("window.isOld = true")
        self.call("Page.navigate",
                  url=f"{address}?{next(self.ids)}{mark}{fragment}")
        self.until(url, "!window.isOld && document.readyState == 'complete'")

    def open(self, address):
        """Go to another address of the same page."""
        self.run(f"""history.pushState(null, '', {json.dumps('#/' + address)});
            dispatchEvent(new Event('hashchange'))""")

    def text(self):
        return self.run("document.body?.innerText ?? ''")

    def sees(self, *words):
        """Wait for words, and for the end of the action: the preview of a
        change has the same words as its result."""
        self.until(f"the page says {words}", f"""(text =>
            !document.querySelector('[inert], [aria-busy=true]:not(:has(.batch))') &&
            {json.dumps(words)}.every(word => text?.includes(word))
            )(document.body?.innerText.replace(/\\s+/g, ' '))""")

    def fill(self, **values):
        """Type into the fields of these names."""
        for name, value in values.items():
            self.until(f"a field {name}", f"""(([field]) => {{
                if (!field) return false;
                field.focus();
                field.value = {json.dumps(value)};
                for (const type of ['input', 'change'])
                    field.dispatchEvent(new Event(type, {{ bubbles: true }}));
                return true;
            }})({USABLE}('[name={name}]'))""")

    def press(self, *labels):
        """Click the buttons or links with these names, one after another."""
        for label in labels:
            self.until(f"a button {label!r}", f"""(async one => {{
                if (one?.disabled) return false;
                const before = location.hash;
                one?.focus();
                one?.click();
                if (one?.hash && one.hash != before) await new Promise(
                    done => addEventListener('hashchange', done));
                return !!one;
            }})({USABLE}('button, a, summary').find(one =>
                (one.ariaLabel ?? one.innerText).replace(/\\s+/g, ' ').trim() ===
                    {json.dumps(label)}))""")

    def keys(self, *names):
        """Strike keys, such as "a", "Enter" or "Ctrl+Enter"."""
        for name in names:
            *held, key = name.split("+")
            text = {"Enter": "\r"}.get(key, key if len(key) == 1 else "")
            for kind in ("keyDown", "keyUp"):
                self.call("Input.dispatchKeyEvent", type=kind, key=key,
                          text="" if held else text,
                          modifiers=sum(MODIFIERS[one] for one in held),
                          windowsVirtualKeyCode=KEYS.get(key, 0))

    def has_focus(self, selector):
        self.until(f"the focus is at {selector}",
                   f"{USABLE}({json.dumps(selector)})"
                   ".includes(document.activeElement)")

    def choose_file(self, path):
        self.until("a field for a file", f"{USABLE}('[type=file]').length")
        root = self.call("DOM.getDocument")["root"]["nodeId"]
        field = self.call("DOM.querySelector", nodeId=root,
                          selector="input[type=file]")["nodeId"]
        self.call("DOM.setFileInputFiles", files=[path], nodeId=field)

    def saved(self, name):
        """Wait for a download; its path."""
        path = os.path.join(self.downloads, name)
        bed.until(f"{name} is saved",
                  lambda: os.path.exists(path) and os.path.getsize(path))
        return path

    def resize(self, width, height=800):
        self.call("Emulation.setDeviceMetricsOverride", width=width,
                  height=height, deviceScaleFactor=1, mobile=False)

    def picture(self, path):
        made = self.call("Page.captureScreenshot", format="png")
        with open(path, "wb") as out:
            out.write(base64.b64decode(made["data"]))

    def close(self):
        bed.stop(self.child)
        os.close(self.out)
        os.close(self.into)
