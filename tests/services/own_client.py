"""An exporter that posts JOB events with Python's own HTTP client to the address in SINK."""

import http.client
import json
import os
import sys

connection = http.client.HTTPConnection(os.environ["SINK"].removeprefix("http://"))


def post(record):
    try:
        headers = {"Authorization": "Bearer " + os.environ["HOOK_TOKEN"]}
        connection.request("POST", "/", json.dumps(record), headers)
        response = connection.getresponse()
        return json.load(response).get("stored") == 1
    except OSError:
        connection.close()
        return False


for line in sys.stdin:
    call = json.loads(line)
    answer = {"call": call["call"], "result": "ok", "actions": []}
    if call["do"] == "configure":
        answer["features"] = ["instances"]
        answer["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export" and post(call["record"]):
        answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
    elif call["do"] == "export":
        answer["result"] = "retry"
    print(json.dumps(answer), flush=True)
