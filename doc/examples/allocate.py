# Allocates any available number with a prefix, and prints it with its new PIN.
# usage: API=URL KEY=NAME:SECRET python3 allocate.py PREFIX ROUTE
import base64, json, os, sys, time, uuid
from urllib.error import HTTPError
from urllib.request import Request, urlopen

prefix, route = sys.argv[1:]
body = {"prefix": prefix, "count": 1, "route": route, "pin": "random"}
headers = {
    "Authorization": "Basic " + base64.b64encode(os.environ["KEY"].encode()).decode(),
    "Content-Type": "application/json",
    "Idempotency-Key": str(uuid.uuid4()),  # makes a retry safe
}
request = Request(os.environ["API"] + "/v1/numbers", json.dumps(body).encode(), headers)
for retries in reversed(range(60)):
    try:
        answer = json.load(urlopen(request))
        break
    except HTTPError as error:
        if error.code != 503 or not retries:
            sys.exit("{code}: {detail}".format(**json.load(error)))
        time.sleep(int(error.headers.get("Retry-After", 1)))
number = answer["numbers"][0]
print(number, answer["pins"][number])
