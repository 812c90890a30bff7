# Prints past events, then new ones as they happen. To resume, pass the last id.
# usage: API=URL KEY=NAME:SECRET python3 follow.py [ID]
import base64, json, os, sys, time
from urllib.error import HTTPError
from urllib.request import Request, urlopen

headers = {"Authorization": "Basic " + base64.b64encode(os.environ["KEY"].encode()).decode()}
cursor = sys.argv[1] if len(sys.argv) > 1 else "1-0"
while True:
    url = f"{os.environ['API']}/v1/events?wait=30&cursor={cursor}"
    try:
        answer = json.load(urlopen(Request(url, headers=headers), timeout=60))
    except HTTPError as error:
        if error.code != 503:
            sys.exit("{code}: {detail}".format(**json.load(error)))
        print("retrying:", error.read().decode().strip(), file=sys.stderr)
        time.sleep(int(error.headers.get("Retry-After", 1)))
        continue
    for event in answer["items"]:
        print(event["id"], event["time"], event["type"], event.get("number", ""), flush=True)
    cursor = answer["next"]
