"""Turns a Tryton record into a task, its body, and the record that gets the new ledger id."""
from collections import Counter
from decimal import Decimal

from . import api
from .models import part_moves

# The ledger refuses a batch whose consumption differs from the bill by more than this.
BILL_TOLERANCE = Decimal("0.1")


def unit_of(product):
    return "pcs" if product.default_uom.symbol == "u" else product.default_uom.symbol


def amount(number, product):
    return f"{number.normalize():f} {unit_of(product)}"


def quantity(line):
    """The quantity of a move or of a bill's line, in its product's unit."""
    number = line.unit.compute_qty(line.unit, line.quantity, line.product.default_uom, round=False)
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
    return [(lot, amount(total, lot.product)) for lot, total in totals.items()]


def used_lots(moves):
    return [{"lot": ledger_id(lot), "quantity": total} for lot, total in totals_by_lot(moves)]


def new_lot(moves):
    lot, total = only(totals_by_lot(moves), "new lot")
    if lot.touchmark_id:
        raise api.Refused(f"Lot {lot.number} is on the ledger and cannot grow. Book the goods under a new lot.")
    return lot, {"version": ledger_id(lot.product), "number": lot.number, "quantity": total}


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


def batch(production):
    lot, body = new_lot(production.outputs)
    # The material is already used. If a recall has arrived since, the ledger must extend it to this batch.
    body.update(consumed=used_lots(production.inputs), acknowledgeWarnings=True)
    if lot.product.touchmark_terms:
        body["acceptTerms"] = lot.product.touchmark_terms
    return "production/batch/create", body, lot


def confirmation(sale):
    task, body = "purchase/confirm", {"purchase": sale.touchmark_id}
    # The sale was copied from the order with this id, and an order cannot change before it is confirmed.
    return task, {**body, "acceptTerms": api.current_terms(task, body)}, None


def despatch(shipment):
    moves = part_moves(shipment.outgoing_moves)
    purchase = only({it.sale and it.sale.touchmark_id for it in moves}, "purchase order")
    receiver = {"purchase": purchase} if purchase else {"to": ledger_id(shipment.customer)}
    return "shipment/despatch", {"reference": shipment.number, "lots": used_lots(moves), **receiver}, None
