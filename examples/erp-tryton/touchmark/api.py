"""Calls the integration server, with only the standard library."""
import json
import os
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

URL = os.environ.get("TOUCHMARK_URL", "http://127.0.0.1:7714")
TIMEOUT_SECONDS = 60
REFUSAL_STATUSES = {400, 404, 413}


class Unavailable(Exception):
    """The outcome is unknown, so the same request must be sent again."""


class Refused(Exception):
    """The request had no effect, and a person must act. Another attempt needs a new key."""


def call(path, body=None, key=None, refusals=REFUSAL_STATUSES):
    headers = {"Authorization": f"Bearer {os.environ['TOUCHMARK_API_KEY']}", "Content-Type": "application/json"}
    if key:
        headers["Idempotency-Key"] = key
    request = Request(URL + path, None if body is None else json.dumps(body).encode(), headers)
    try:
        try:
            with urlopen(request, timeout=TIMEOUT_SECONDS) as response:
                return json.load(response)
        except HTTPError as response:
            status, problem = response.code, json.load(response)
    except (OSError, HTTPException, ValueError) as error:
        raise Unavailable(f"{URL}: {error}") from error
    reason = ": ".join(problem[name] for name in ("code", "field", "detail") if name in problem)
    raise Refused(reason) if "request" in problem or status in refusals else Unavailable(reason)


def read(kind, reference):
    return call(f"/v1/records/{kind}/{quote(reference, safe='')}")


def current_terms(task, body):
    """A dry run is not stored as a request, so only its status shows that the task refused it."""
    return call(f"/v1/tasks/{task}?dryRun=true", body, "dry-run", REFUSAL_STATUSES | {422})["terms"]


def run_task(task, body, key):
    request = call(f"/v1/tasks/{task}", body, key)
    if request["status"] == "running":
        raise Unavailable(f"{task} is still running")
    if request["status"] != "succeeded":
        raise RuntimeError(f"The request {request['url']} has the status {request['status']}.")
    return request.get("result", {}), request.get("warnings", [])


def subscribe(url, events):
    """Returns a new secret, so none is stored. An existing webhook continues with its next event."""
    for webhook in call("/webhooks")["items"]:
        if webhook["url"] == url:
            secret = call(f"/webhooks/{webhook['id']}/rotate-secret", {})["secret"]
            call(f"/webhooks/{webhook['id']}/resume", {})
            return secret
    return call("/webhooks", {"url": url, "events": events})["secret"]
