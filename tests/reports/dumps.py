"""Records, and the shapes in which tools dump them."""

import json

TYPES = ("JOB", "VARIABLE", "INCIDENT")
# What looks like a record or an envelope, and is neither.
DECOY = {"position": 1, "partitionId": 9, "valueType": "JOB", "hits": [{"_index": '{"\\ä\n'}]}


def record(position, partition=1, **more):
    return {
        "partitionId": partition,
        "value": {"variables": DECOY, "list": [-1.5e-30, True, None, {}, []]},
        "key": (partition << 51) + position,
        "timestamp": 1767225600000 + 700 * position,
        "position": position,
        "valueType": TYPES[position % 3],
        "recordType": "EVENT",
        "intent": "CREATED",
    } | more


def address(one, version="8.6.0", date="2026-01-01"):
    index = f"zeebe-record_{one['valueType'].lower()}_{version}_{date}"
    return {"_index": index, "_id": f"{one['partitionId']}-{one['position']}"}


def hit(one, **more):
    return address(one) | {"_version": 1, "_source": one} | more


def lines(values):
    return "".join(json.dumps(value, separators=(",", ":")) + "\n" for value in values)


def search(hits, indent=None, total=None):
    found = {"total": {"value": total or len(hits), "relation": "eq"}, "hits": hits}
    return json.dumps({"took": 3, "_shards": {"total": 7777}, "hits": found}, indent=indent)


def kafka_key(one):
    return json.dumps({"partitionId": one["partitionId"], "position": one["position"]})


def kafka(records, member, wrap=json.dumps):
    return [
        {"topic": "zeebe", "partition": 0, "offset": i, "key": kafka_key(one), member: wrap(one)}
        for i, one in enumerate(records)
    ]


def zdb(records):
    bare = [{key: one[key] for key in one if key != "partitionId"} for one in records]
    entries = [{"index": i + 2, "term": 1, "entries": [one]} for i, one in enumerate(bare)]
    return json.dumps({"records": [{"index": 1, "term": 1}, *entries]}, indent=2)


# Those that keep the order of arrival.
STREAMS = {
    "ndjson": lines,
    "list": json.dumps,
    "jq": lambda records: "\n".join(json.dumps(one, indent=2, sort_keys=True) for one in records),
    "bulk": lambda records: lines(x for one in records for x in ({"index": address(one)}, one)),
    "kcat": lambda records: lines(kafka(records, "payload")),
    "rpk": lambda records: "\n".join(json.dumps(x, indent=2) for x in kafka(records, "value")),
    "proxy": lambda records: json.dumps(kafka(records, "value", dict)),
    "console": lambda records: "".join(f"{kafka_key(one)}\t{lines([one])}" for one in records),
    "log": lambda records: "".join(f"[a] {{b=1}} DEBUG x - {lines([one])}" for one in records),
}
