"""Turns a Tryton record into a task, its body, and the record that gets the result."""
from collections import Counter
from decimal import Decimal

from trytond.modules.product import round_price

from . import api
from .models import find, part_moves

# The ledger refuses a batch whose consumption differs from the bill by more than this.
BILL_TOLERANCE = Decimal("0.1")


def unit_of(product):
    return "pcs" if product.default_uom.symbol == "u" else product.default_uom.symbol


def uom_of(unit):
    return only(find("product.uom", symbol="u" if unit == "pcs" else unit), f"unit {unit}")


def amount(number, product):
    return f"{number.normalize():f} {unit_of(product)}"


def quantity(line, uom=None):
    """The quantity of a move or of a bill's line, by default in its product's unit."""
    number = line.unit.compute_qty(line.unit, line.quantity, uom or line.product.default_uom, round=False)
    return Decimal(f"{number:.6f}")


def ledger_id(record):
    if not record.touchmark_id:
        raise api.Refused(f"{record.rec_name} has no Touchmark ID. Enter it, or retry the earlier messages first.")
    return record.touchmark_id


def only(items, description):
    if len(items) != 1:
        raise api.Refused(f"Expected one {description}, but found {len(items)}.")
    return next(iter(items))


def totals_by_lot(moves):
    totals = Counter()
    for move in part_moves(moves):
        if not move.lot:
            raise api.Refused(f"The move of {move.rec_name} has no lot.")
        totals[move.lot] += quantity(move)
    if not totals:
        raise api.Refused("A production needs parts as inputs and as outputs.")
    # A return finds its item on the delivery note by this order.
    return [(lot, amount(totals[lot], lot.product)) for lot in sorted(totals, key=int)]


def used_lots(moves):
    return [{"lot": ledger_id(lot), "quantity": total} for lot, total in totals_by_lot(moves)]


def new_lot(moves):
    lot, total = only(totals_by_lot(moves), "new lot")
    if lot.touchmark_id:
        raise api.Refused(f"Lot {lot.number} is on the ledger and cannot grow. Book the goods under a new lot.")
    return lot, {"part": ledger_id(lot.product), "batchNumber": lot.number, "quantity": total}


def part(product):
    return "part/create", {"number": product.code, "name": product.name, "unit": unit_of(product)}, product


def supplier_part(product):
    product.touchmark_source_id = api.read("versions", product.touchmark_source)["id"]
    product.save()
    return "part/map", {"part": ledger_id(product), "to": product.touchmark_source_id}, None


def bill(bom):
    output = only(bom.outputs, "output")
    lines = [{
        "part": ledger_id(it.product),
        "quantity": amount(quantity(it) * (1 - BILL_TOLERANCE), it.product),
        "maxQuantity": amount(quantity(it) * (1 + BILL_TOLERANCE), it.product),
    } for it in bom.inputs if it.product.is_part]
    per = amount(quantity(output), output.product)
    return "part/bill/set", {"part": ledger_id(output.product), "lines": lines, "per": per}, None


def stock_in(move):
    lot, body = new_lot([move])
    return "production/lot/import", body, lot


def stock_out(move):
    return "production/lot/write-off", only(used_lots([move]), "lot"), None


def count(move):
    lot, _ = only(totals_by_lot([move]), "lot")
    is_surplus = move.to_location.type == "storage"
    if is_surplus and not lot.touchmark_id:
        return stock_in(move)
    # An inventory covers one location. The ledger's lot also covers the others, and running productions.
    recorded = api.read("lots", ledger_id(lot))["record"]
    difference = quantity(move, uom_of(recorded["unit"]))
    counted = Decimal(recorded["left"]) + (difference if is_surplus else -difference)
    body = {"lot": lot.touchmark_id, "quantity": f"{counted.normalize():f} {recorded['unit']}", "excludesSurplus": True,
            "reason": f"Inventory {move.origin.inventory.number}"}
    return "production/lot/count", {**body, **accepted_royalty(lot)}, move


def accepted_royalty(lot):
    return {"acceptTerms": lot.product.touchmark_terms} if lot.product.touchmark_terms else {}


def batch(production):
    lot, body = new_lot(production.outputs)
    # The material is already used. If a recall has arrived since, the ledger must extend it to this batch.
    body.update(lots=used_lots(production.inputs), acknowledgeWarnings=True)
    return "production/batch/create", {**body, **accepted_royalty(lot)}, lot


def is_confirmed(sale):
    return api.read("purchases", sale.touchmark_id)["record"]["status"] in {"CONFIRMED", "COMPLETED", "CLOSED"}


def shows_order(sale, found):
    """A person can edit a draft sale, and the sale lacks hidden prices that were locked when it was copied."""
    shown, lines = {it.touchmark_id: it for it in sale.lines}, found["record"]["lines"]
    for index, line in enumerate(lines):
        copy = shown.get(str(index))
        if not copy or quantity(copy, uom_of(line["unit"])) != Decimal(line["quantity"]):
            return False
        if line.get("price") and copy.unit_price != round_price(Decimal(line["price"])):
            return False
    return not found.get("lockedFiles")


def confirmation(sale):
    if not shows_order(sale, api.read("purchases", sale.touchmark_id)):
        raise api.Refused(f"The sale does not show the quantities and prices of order {sale.reference}. "
                          "Confirm or change the order in Touchmark, and retry.")
    task, body = "purchase/confirm", {"purchase": sale.touchmark_id}
    # The ledger confirms an order only as it was placed, so a change after this check causes a refusal.
    return task, {**body, "acceptTerms": api.current_terms(task, body)}, None


def despatch(shipment):
    moves = part_moves(shipment.outgoing_moves)
    purchase = only({it.sale and it.sale.touchmark_id for it in moves}, "purchase order")
    # Only a finished shipment is sent, so the goods have left. A refusal would hide this customer from a recall.
    body = {"reference": shipment.number, "lots": used_lots(moves), "acknowledgeWarnings": True}
    if purchase:
        body["purchase"] = purchase
    elif shipment.customer.touchmark_id:
        body["to"] = shipment.customer.touchmark_id
    else:
        # The suffix keeps the goods from a member that has the customer's name.
        body["to"] = f"{shipment.customer.name} (outside the network)"
        if orders := sorted({it.sale.reference for it in moves if it.sale and it.sale.reference}):
            body["customerOrder"] = ", ".join(orders)
    return "shipment/despatch", body, shipment


def customer_return(move):
    lot, total = only(totals_by_lot([move]), "lot")
    customer = move.shipment.customer
    if not lot.touchmark_id:
        return stock_in(move)
    if customer.touchmark_id:
        raise api.Refused(f"{customer.name} is a member. Cancel this return, and receive theirs in Touchmark.")
    sent = [it for it in find("stock.shipment.out", customer=customer.id, **{"moves.lot": lot.id}) if it.touchmark_link]
    named = [it for it in sent if it.number == move.shipment.reference]
    delivery = only(named or sent, f"delivery of lot {lot.number} (enter its number as the return's reference)")
    item = [it for it, _ in totals_by_lot(delivery.outgoing_moves)].index(lot) + 1
    body = {"shipment": delivery.number, "lines": [{"part": f"line {item}", "quantity": total}],
            "reason": f"Return {move.shipment.number}"}
    return "shipment/receive", body, move


def supplier_return(move):
    lot, total = only(totals_by_lot([move]), "lot")
    goods = [{"item": str(lot.touchmark_item), "quantity": total}]
    body = {"shipment": lot.touchmark_shipment, "lot": ledger_id(lot), "goods": goods,
            "reference": f"RETURN-{move.shipment.number}-{move.id}", "reason": f"Return {move.shipment.number}"}
    return "shipment/return", body, move
