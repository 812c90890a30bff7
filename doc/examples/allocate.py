# Allocates any available number with a prefix, and prints it with its new PIN.
# usage: API=URL KEY=NAME:SECRET python3 allocate.py PREFIX ROUTE
import base64, json, os, sys
from urllib.error import HTTPError
from urllib.request import Request, urlopen

prefix, route = sys.argv[1:]
body = {"prefix": prefix, "count": 1,
        "set": {"properties": {"route": route}, "pin": "random"}}
request = Request(os.environ["API"] + "/v1/numbers", json.dumps(body).encode(), {
    "Authorization": "Basic " + base64.b64encode(os.environ["KEY"].encode()).decode(),
    "Content-Type": "application/json",
})
try:
    answer = json.load(urlopen(request))
except HTTPError as error:
    sys.exit("{code}: {detail}".format(**json.load(error)))
number = answer["numbers"][0]
print(number, answer["pins"][number])
