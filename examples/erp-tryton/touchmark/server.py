"""Runs Tryton, receives webhooks, and processes the queued messages one at a time, oldest first."""
import json
import logging
import os
import threading
import time
from uuid import uuid4

from standardwebhooks import Webhook, WebhookVerificationError
from trytond.application import app
from trytond.backend import DatabaseOperationalError
from trytond.pool import Pool
from trytond.transaction import Transaction, TransactionError
from trytond.worker import run_task
from werkzeug import Response
from werkzeug.serving import make_server

from . import api, outgoing
from .incoming import HANDLERS, notify, store_result
from .models import create, find, update

DATABASE = "erp"
PORT = int(os.environ.get("TRYTON_PORT", 8000))
CONTEXT = {"company": 1, "from_touchmark": True, "active_test": False, "_skip_warnings": True}
TEMPORARY_ERRORS = (api.Unavailable, DatabaseOperationalError)
POLL_SECONDS = 1
webhook = None


def transaction(**locks):
    return Transaction().start(DATABASE, 0, context=CONTEXT, **locks)


def load(reference):
    model, number = reference.split(",")
    return Pool().get(model)(int(number))


@app.route("/touchmark/webhook", methods=["POST"])
def receive(request):
    if webhook is None:
        return Response(status=503)
    try:
        event = webhook.verify(request.get_data(), dict(request.headers))["data"]
    except WebhookVerificationError:
        return Response(status=401)
    subject = event.get("purchase") or event.get("shipment") or event.get("into") or event["subject"]["id"]
    title = " ".join(event.get("reference", subject).split())  # Tryton refuses line breaks in this field.
    with transaction():
        if not find("touchmark.message", key=request.headers["webhook-id"]):
            create("touchmark.message", key=request.headers["webhook-id"], kind=event["kind"], subject=subject,
                   title=title, body=json.dumps(event), state="pending")
    return Response(status=204)


def process(reference, me, locks):
    with transaction(**locks):
        message = load(reference)
        if message.kind in HANDLERS:
            HANDLERS[message.kind](json.loads(message.body), me)
            return update(message, state="done")
        if not message.body:
            # The request is committed before it is sent, so that a restart repeats it exactly.
            update(message, body=json.dumps(getattr(outgoing, message.kind)(load(message.subject)), default=str))
        key, (task, body, target) = message.key, json.loads(message.body)
    result, warnings = api.run_task(task, body, key)
    with transaction(**locks):
        if target:
            store_result(load(target), result, me)
        if warnings:
            notify(message, f"Touchmark: {message.kind} {message.title} has a warning", " ".join(warnings))
        update(message, state="done")


def finish_if_confirmed(reference):
    """Agreeing to a change also confirms an order, and can do so at any step of the connector's confirmation."""
    with transaction():
        message = load(reference)
        is_done = message.kind == "confirmation" and outgoing.is_confirmed(load(message.subject))
        if is_done:
            update(message, state="done")
        return is_done


def process_with_locks(reference, me):
    """Tryton takes locks only at the start of a transaction, and raises an error for each one that is missing."""
    locks, follow_ups = {}, Transaction().tasks
    while True:
        follow_ups.clear()
        try:
            process(reference, me, locks)
            break
        except TransactionError as error:
            error.fix(locks)
        except api.Refused:
            if finish_if_confirmed(reference):
                return
            raise
    while follow_ups:
        run_task(Pool(DATABASE), follow_ups.pop())


def process_pending(me):
    with transaction():
        pending = [(str(it), it.kind, it.title) for it in find("touchmark.message", state="pending")]
    for reference, kind, title in pending:
        try:
            process_with_locks(reference, me)
            print(f"Done: {kind} {title}")
        except TEMPORARY_ERRORS:
            raise
        except Exception as error:  # One bad record must not stop the others.
            with transaction():
                message = load(reference)
                update(message, state="failed", error=" ".join(str(error).split()))
                if kind not in HANDLERS and isinstance(error, api.Refused):
                    update(message, key=str(uuid4()), body=None)
                notify(message, f"Touchmark: {kind} {title} failed", message.error)
            print(f"Failed: {kind} {title}: {error!r}")


if __name__ == "__main__":
    logging.getLogger("werkzeug").setLevel(logging.WARNING)
    Pool(DATABASE).init()
    threading.Thread(target=make_server("127.0.0.1", PORT, app, threaded=True).serve_forever, daemon=True).start()
    while True:
        try:
            if webhook is None:
                me = api.call("/v1/me")["id"]
                webhook = Webhook(api.subscribe(f"http://127.0.0.1:{PORT}/touchmark/webhook", list(HANDLERS)))
                print(f"Tryton is connected, and serves http://127.0.0.1:{PORT}")
            process_pending(me)
        except TEMPORARY_ERRORS as error:
            print(f"Trying again: {error}")
        time.sleep(POLL_SECONDS)
