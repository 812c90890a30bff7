# Ports a number. Without a PIN, the order is pending until the holder answers.
# usage: API=URL KEY=NAME:SECRET python3 port.py NUMBER ROUTE [PIN]
import base64, json, os, sys, time, uuid
from urllib.error import HTTPError
from urllib.request import Request, urlopen

number, route, *pin = sys.argv[1:]
body = {"numbers": [number], "set": {"route": route}}
if pin:
    body["pin"] = pin[0]
headers = {
    "Authorization": "Basic " + base64.b64encode(os.environ["KEY"].encode()).decode(),
    "Content-Type": "application/json",
    "Idempotency-Key": str(uuid.uuid4()),  # makes a retry safe
}
request = Request(os.environ["API"] + "/v1/ports", json.dumps(body).encode(), headers)
for retries in reversed(range(60)):
    try:
        answer = json.load(urlopen(request))
        break
    except HTTPError as error:
        if error.code != 503 or not retries:
            sys.exit("{code}: {detail}".format(**json.load(error)))
        time.sleep(int(error.headers.get("Retry-After", 1)))
print(answer["id"], answer["state"])
