"""Applies ledger events to Tryton. `me` is the company's account."""
import json
from decimal import Decimal

from trytond.modules.product import round_price

from . import api
from .models import create, find
from .outgoing import only


def notify(record, label, description):
    for user in find("res.user", login="admin"):
        create("res.notification", user=user, label=label, description=description,
               model=record.__name__, records=f"[{record.id}]")


def goods(version, quantity, unit):
    products = find("product.product", touchmark_id=version) or find("product.product", touchmark_source_id=version)
    uom = only(find("product.uom", symbol="u" if unit == "pcs" else unit), f"unit {unit}")
    return {"product": only(products, f"product for the part {version}"), "unit": uom, "quantity": float(quantity)}


def purchase_created(event, me):
    if event.get("supplier") != me:
        return
    found, buyer = api.read("purchases", event["purchase"]), event["buyer"]
    order = found["record"]
    party, *_ = find("party.party", touchmark_id=buyer) or [
        create("party.party", touchmark_id=buyer, name=found["names"].get(buyer, buyer), addresses=[("create", [{}])])]
    lines = [{
        **goods(it["version"], it["quantity"], it["unit"]),
        "unit_price": round_price(Decimal(it["price"])) if it.get("price") else None,
        "description": f"Due on {it['dueAt'][:10]}",
    } for it in order["lines"]]
    currency = only(find("currency.currency", code=order["currency"]), f"currency {order['currency']}")
    sale = create("sale.sale", touchmark_id=found["id"], reference=order["reference"], party=party,
                  invoice_address=party.address_get("invoice"), shipment_address=party.address_get("delivery"),
                  currency=currency, invoice_method="manual", lines=[("create", lines)])
    notify(sale, f"Purchase order {sale.reference}", party.name)


def purchase_changed(event, me):
    status = event.get("status", "changed").lower()
    for sale in find("sale.sale", touchmark_id=event["purchase"]):
        if status != "completed":
            notify(sale, f"Purchase order {sale.reference} was {status}", "Update the sale.")


def item_received(event, me):
    if event["sender"] == me and event["accepted"] != event["quantity"]:
        raise api.Refused(f"The customer did not accept all of {event['shipment']}. The rest is still yours.")
    if event["receiver"] != me or not event.get("lot") or not event.get("version"):
        return
    found = api.read("lots", event["lot"])
    values = goods(event["version"], found["record"]["registered"], found["record"]["unit"])
    number = found["names"].get(found["id"], found["id"])
    lot = create("stock.lot", touchmark_id=found["id"], number=number, product=values["product"])
    move = create("stock.move", lot=lot, **values, unit_price=lot.product.cost_price,
                  currency=only(find("company.company"), "company").currency,
                  from_location=only(find("stock.location", type="supplier"), "supplier location"),
                  to_location=only(find("stock.location", type="warehouse"), "warehouse").storage_location)
    move.do([move])
    # A recall can arrive before Tryton has the lot.
    for message in find("touchmark.message", subject=lot.touchmark_id):
        recall_changed(json.loads(message.body), me)


def recall_changed(event, me):
    for lot in find("stock.lot", touchmark_id=event["subject"]["id"]):
        lines = [it for it in (lot.touchmark_recalls or "").splitlines() if not it.startswith(event["recall"])]
        if event["kind"] == "recall.marked":
            reason = " ".join(api.read("recalls", event["recall"])["record"]["reason"].split())
            lines.append(f"{event['recall']}: {reason}")
            problem = "is recalled" if event["cause"] == "recall" else "has a warning"
            notify(lot, f"Lot {lot.number} {problem}", reason)
        lot.touchmark_recalls = "\n".join(lines)
        lot.save()


HANDLERS = {
    "purchase.created": purchase_created,
    "purchase.changed": purchase_changed,
    "purchase.ended": purchase_changed,
    "shipment.itemReceived": item_received,
    "recall.marked": recall_changed,
    "recall.cleared": recall_changed,
}
