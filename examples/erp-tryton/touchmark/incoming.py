"""Applies ledger events and the results of tasks to Tryton. `me` is the company's account."""
import json
from decimal import Decimal

from trytond.modules.product import round_price

from . import api
from .models import create, find, update
from .outgoing import only, uom_of

UNPICKED_STATES = {"draft", "waiting", "assigned"}


def notify(record, label, description):
    for user in find("res.user", login="admin"):
        create("res.notification", user=user, label=" ".join(label.split()), description=" ".join(description.split()),
               model=record.__name__, records=f"[{record.id}]")


def product_of(part):
    products = find("product.product", touchmark_id=part) or find("product.product", touchmark_source_id=part)
    return only(products, f"product for the part {part}")


def percent(basis_points):
    return f"{basis_points / 100:g}%"


def describe_payment(payment):
    if payment["kind"] == "outside":
        return "Payment outside Touchmark"
    if payment["kind"] == "receipt":
        return "Payment at each receipt"
    period, interest = payment["terms"]["period"], payment["terms"]["lateInterest"]
    return (f"Payment {period} after each receipt. "
            f"Late interest is {percent(interest['bpsPerYear'])} a year, up to {percent(interest['capBps'])} in total")


def sale_lines(order):
    has_ended = order["status"] in {"CLOSED", "CANCELLED"}
    for index, line in enumerate(order["lines"]):
        quantity = Decimal(line["received"]) + Decimal(line["inTransit"]) if has_ended else line["quantity"]
        values = {"product": product_of(line["part"]), "unit": uom_of(line["unit"]), "quantity": float(quantity)}
        if line.get("price"):
            values["unit_price"] = round_price(Decimal(line["price"]))
        description = f"Due on {line['dueAt'][:10]}"
        if line.get("toleranceBps"):
            description += f". The buyer accepts up to {percent(line['toleranceBps'])} more"
        yield {**values, "touchmark_id": str(index), "description": description}


def purchase_created(event, me):
    if event.get("supplier") != me:
        return
    found, buyer = api.read("purchases", event["purchase"]), event["buyer"]
    order = found["record"]
    party, *_ = find("party.party", touchmark_id=buyer) or [
        create("party.party", touchmark_id=buyer, name=found["names"].get(buyer, buyer), addresses=[("create", [{}])])]
    currency = only(find("currency.currency", code=order["currency"]), f"currency {order['currency']}")
    sale = create("sale.sale", touchmark_id=found["id"], reference=order["reference"], party=party,
                  invoice_address=party.address_get("invoice"), shipment_address=party.address_get("delivery"),
                  description=describe_payment(order["payment"]),
                  currency=currency, invoice_method="manual", lines=[("create", list(sale_lines(order)))])
    notify(sale, f"Purchase order {sale.reference}", party.name)


def cancel_excess_shipments(sale):
    """Processing the sale then creates shipments for the quantities that are still open."""
    excess = [it for it in sale.lines if it.touchmark_id and it.unit.round(it._get_shipped_quantity("out")) > it.quantity]
    for shipment in {move.shipment for line in excess for move in line.moves if move.state not in {"done", "cancelled"}}:
        if shipment.state not in UNPICKED_STATES:
            raise api.Refused(f"Order {sale.reference} was reduced. Set shipment {shipment.number} back to waiting.")
        shipment.cancel([shipment])
        for move in shipment.outgoing_moves:
            if move.sale:
                update(move.origin, moves_recreated=[("add", [move.id])])


def purchase_changed(event, me):
    status = event.get("status", "changed").lower()
    if status == "completed":
        return
    for sale in find("sale.sale", touchmark_id=event["purchase"]):
        state, lines = sale.state, {it.touchmark_id: it for it in sale.lines}
        # Tryton adds lines only to a draft.
        update(sale, state="draft", untaxed_amount_cache=None, tax_amount_cache=None, total_amount_cache=None)
        for values in sale_lines(api.read("purchases", event["purchase"])["record"]):
            if line := lines.get(values["touchmark_id"]):
                update(line, **values)
            else:
                create("sale.line", sale=sale, **values)
        update(sale, state=state)
        cancel_excess_shipments(sale)
        if status == "cancelled":
            sale.cancel([sale])
        sale.process([sale])
        notify(sale, f"Purchase order {sale.reference} was {status}", "The sale is up to date.")


def location(kind):
    return only(find("stock.location", type=kind), f"{kind} location")


def book(lot, quantity, unit, source, target):
    values = {"product": lot.product, "quantity": float(quantity), "unit": uom_of(unit)}
    if {source.type, target.type} & {"supplier", "customer"}:
        values.update(unit_price=lot.product.cost_price, currency=only(find("company.company"), "company").currency)
    move = create("stock.move", lot=lot, from_location=source, to_location=target, **values)
    move.do([move])


def add_lot(found, product, source, me, suffix="", shelf=None):
    """Books a new lot of the ledger. One in quarantine goes to the input zone, from which Tryton does not pick."""
    record, warehouse = found["record"], location("warehouse")
    number = found["names"].get(found["id"], found["id"]) + suffix
    lot = create("stock.lot", touchmark_id=found["id"], number=number, product=product)
    for parent in [it for key in record["parents"] for it in find("stock.lot", touchmark_id=key)]:
        update(lot, touchmark_shipment=parent.touchmark_shipment, touchmark_item=parent.touchmark_item)
    target = warehouse.input_location if record["status"] == "QUARANTINED" else shelf or warehouse.storage_location
    book(lot, record["registered"], record["unit"], source, target)
    # A recall can arrive before Tryton has the lot.
    for message in find("touchmark.message", subject=lot.touchmark_id):
        if message.kind.startswith("recall."):
            recall_changed(json.loads(message.body), me)
    return lot


def store_result(record, result, me):
    if "link" in result:
        update(record, touchmark_link=result["link"])
    elif record.__name__ == "stock.move" and "shipment" not in result:
        # A surplus or a return is a new lot on the ledger, with its own certificates and recalls.
        suffix = "/RETURN" if record.shipment else "/COUNT"
        for lot in result["lots" if record.shipment else "newLots"]:
            found, shelf, transit = api.read("lots", lot), record.to_location, record.to_location.lost_found_used
            book(record.lot, found["record"]["registered"], found["record"]["unit"], shelf, transit)
            add_lot(found, record.product, transit, me, suffix, shelf)
    else:
        update(record, touchmark_id=result.get("shipment") or result.get("lot") or result["part"])


def is_return(shipment):
    """Includes a lowered receipt. A raised receipt is a further delivery."""
    return bool(shipment.get("adjusts")) and shipment["adjusts"]["purpose"] != "raise"


def reopen_line(shipment, item, quantity):
    if shipment.get("purchase"):
        for line in find("sale.line", touchmark_id=str(item["line"]), **{"sale.touchmark_id": shipment["purchase"]}):
            update(line, touchmark_returned=(line.touchmark_returned or 0) + float(quantity))


def item_despatched(event, me):
    """Books a return to a supplier that was made in Touchmark."""
    if event["sender"] != me or event["goods"]["kind"] != "lot" or not event.get("part"):
        return
    shipment = api.read("shipments", event["shipment"])["record"]
    if not is_return(shipment) or find("stock.move", touchmark_id=event["shipment"]):
        return
    # Once the supplier has accepted the shipped lot, only this event still shows its source.
    split = only(find("touchmark.message", kind="lot.split", subject=event["goods"]["id"]), "split of the returned lot")
    lot = only(find("stock.lot", touchmark_id=json.loads(split.body)["lot"]), f"lot for {shipment['reference']}")
    sent = shipment["items"][event["item"]]
    arrivals = find("stock.move", lot=lot.id, state="done", **{"to_location.type": "storage"})
    book(lot, sent["quantity"], sent["unit"], max(arrivals, key=int).to_location, location("supplier"))


def item_received(event, me):
    if event["sender"] == me and event["accepted"] != event["quantity"]:
        raise api.Refused(f"The receiver did not accept all of {event['shipment']}. The rest is still yours.")
    if event["receiver"] != me or not event.get("lot") or not event.get("part"):
        return
    shipment, found = api.read("shipments", event["shipment"])["record"], api.read("lots", event["lot"])
    product = product_of(event["part"])
    if not is_return(shipment):
        lot = add_lot(found, product, location("supplier"), me)
        return update(lot, touchmark_shipment=event["shipment"], touchmark_item=event["item"] + 1)
    lot = add_lot(found, product, location("customer"), me, "/RETURN")
    original = api.read("shipments", shipment["adjusts"]["shipment"])["record"]
    item = original["items"][shipment["adjusts"]["items"][event["item"]]]
    # The event purchase.changed follows, and processes the sale.
    reopen_line(original, item, found["record"]["registered"])
    notify(lot, f"Lot {lot.number} is in quarantine", shipment["adjusts"]["reason"])


def taken_back(event, me):
    if event["sender"] != me:
        return
    shipment = api.read("shipments", event["shipment"])["record"]
    if not is_return(shipment) and not find("stock.shipment.out", touchmark_id=event["shipment"]):
        return  # These goods never left Tryton's stock.
    source = location("supplier" if is_return(shipment) else "customer")
    for item in shipment["items"]:
        if item["goods"]["kind"] == "lot" and item.get("part"):
            lot = add_lot(api.read("lots", item["goods"]["id"]), product_of(item["part"]), source, me, "/BACK")
            reopen_line(shipment, item, item["quantity"])
            notify(lot, f"Shipment {shipment['reference']} was taken back", f"Its goods are in lot {lot.number}.")
    if shipment.get("purchase"):
        purchase_changed({"purchase": shipment["purchase"]}, me)


def recall_changed(event, me):
    for lot in find("stock.lot", touchmark_id=event["subject"]["id"]):
        lines = [it for it in (lot.touchmark_recalls or "").splitlines() if not it.startswith(event["recall"])]
        if event["kind"] == "recall.marked":
            reason = " ".join(api.read("recalls", event["recall"])["record"]["reason"].split())
            lines.append(f"{event['recall']}: {reason}")
            problem = "is recalled" if event["cause"] == "recall" else "has a warning"
            notify(lot, f"Lot {lot.number} {problem}", reason)
        elif lot.touchmark_recalls and not lines:
            notify(lot, f"Lot {lot.number} is no longer recalled", "If it is in quarantine, release it in Touchmark.")
        lot.touchmark_recalls = "\n".join(lines)
        lot.save()


HANDLERS = {
    "lot.split": lambda event, me: None,  # Stored for item_despatched.
    "purchase.created": purchase_created,
    "purchase.changed": purchase_changed,
    "purchase.ended": purchase_changed,
    "shipment.itemDespatched": item_despatched,
    "shipment.takenBack": taken_back,
    "shipment.itemReceived": item_received,
    "recall.marked": recall_changed,
    "recall.cleared": recall_changed,
}
