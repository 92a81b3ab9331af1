#!/usr/bin/env python3
"""Prints the events of the cluster as JSON, one per line.

    TRUNKLINE_URL=https://trunkline:8440 TRUNKLINE_TOKEN=... follow-events.py STATE-FILE

STATE-FILE contains the number of the last printed event. After a restart of this script or of the controller, the output
continues with the next event.
"""
import http.client
import json
import os
import sys
import time
import urllib.error
import urllib.request

url = os.environ.get("TRUNKLINE_URL", "http://127.0.0.1:8440")
token = os.environ["TRUNKLINE_TOKEN"]
state_file = sys.argv[1]


def last_event():
    try:
        with open(state_file) as file:
            return file.read()
    except FileNotFoundError:
        return None


def save(sequence):
    with open(state_file + ".new", "w") as file:
        file.write(str(sequence))
    os.replace(state_file + ".new", state_file)


def messages():
    """Yields (name, data) of each server-sent event until the connection ends."""
    headers = {"Authorization": "Bearer " + token}
    after = last_event()
    if after is not None:
        headers["Last-Event-ID"] = after
    request = urllib.request.Request(url + "/api/v1/events", headers=headers)
    # The controller sends data at least every 15 s.
    with urllib.request.urlopen(request, timeout=60) as stream:
        name, data = "message", ""
        for line in stream:
            field, _, value = line.decode().rstrip("\r\n").partition(":")
            if field == "event":
                name = value.strip()
            elif field == "data":
                data += value
            elif line.strip() == b"":
                if data:
                    yield name, json.loads(data)
                name, data = "message", ""


while True:
    try:
        for name, data in messages():
            if name == "message":
                print(json.dumps(data), flush=True)
            elif name == "reset":
                print("some events were missed, because they are no longer stored; read the current state from the API", file=sys.stderr)
            if "sequence" in data:
                save(data["sequence"])
    except urllib.error.HTTPError as error:
        if error.code < 500 and error.code != 429:
            sys.exit(f"{url} refused the request: {error}")
        print(error, file=sys.stderr)
    except (OSError, http.client.HTTPException) as error:
        print(error, file=sys.stderr)
    time.sleep(5)
