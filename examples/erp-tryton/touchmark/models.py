"""Adds ledger ids to Tryton's records, and queues a message in the transaction that changes a record."""
from uuid import uuid4

from trytond.exceptions import UserError
from trytond.model import Index, ModelSQL, ModelView, Unique, fields
from trytond.pool import Pool, PoolMeta
from trytond.pyson import Eval
from trytond.transaction import Transaction, without_check_access

REPEATABLE_KINDS = {"bill", "supplier_part"}


def find(model, **values):
    return Pool().get(model).search([(name, "=", it) for name, it in values.items()])


def create(model, /, **values):
    return Pool().get(model).create([values])[0]


def update(record, **values):
    record.write(record.browse([record.id]), values)


class Message(ModelSQL, ModelView):
    __name__ = "touchmark.message"
    key = fields.Char("Key", required=True, help="The idempotency key, or the id of the webhook's message.")
    kind = fields.Char("Kind", required=True)
    subject = fields.Char("Subject", help="A record in Tryton, or an id on the ledger.")
    title = fields.Char("Title")
    body = fields.Text("Body")
    error = fields.Char("Error")
    state = fields.Selection([("pending", "Pending"), ("done", "Done"), ("failed", "Failed")], "State")

    @classmethod
    def __setup__(cls):
        super().__setup__()
        table = cls.__table__()
        cls._order = [("id", "ASC")]
        cls._sql_constraints.append(("key_unique", Unique(table, table.key), "The key is in use."))
        cls._sql_indexes.update(Index(table, (it, Index.Equality())) for it in (table.state, table.subject))
        cls._buttons["retry"] = {"invisible": Eval("state") != "failed", "depends": ["state"]}

    @classmethod
    @ModelView.button
    def retry(cls, messages):
        cls.write([it for it in messages if it.state == "failed"], {"state": "pending", "error": None})


def part_moves(moves):
    return [it for it in moves if it.state == "done" and it.quantity and it.product.is_part]


def exports(it, changed):
    """Yields the kinds of message for a changed record. Each names a function in outgoing.py."""
    match it.__name__, it.state if "state" in changed else None:
        case "product.product", _ if it.is_part and changed & {"code", "touchmark_source"}:
            yield from ["part", "supplier_part"] if it.touchmark_source else ["part"]
        case "production.bom", _ if it.outputs and changed & {"inputs", "outputs"}:
            yield "bill"
        case "production", "done" if part_moves(it.inputs + it.outputs):
            yield "batch"
        case "sale.sale", "confirmed" if it.touchmark_id:
            yield "confirmation"
        case "stock.shipment.out", "done" if part_moves(it.outgoing_moves):
            yield "despatch"
        case "stock.move", "done" if part_moves([it]) and not it.production and not isinstance(it.shipment, Shipment):
            yield from move_exports(it)


def move_exports(move):
    document = move.shipment or move.origin
    model = getattr(document, "__name__", None)
    if model == "stock.shipment.out.return":
        # The goods get a new lot, so the return must have finished moving the old one.
        if move in document.inventory_moves:
            yield "customer_return"
    elif model == "stock.shipment.in.return" and move.lot and move.lot.touchmark_shipment:
        yield "supplier_return"
    elif model == "stock.inventory.line":
        yield "count"
    elif (move.from_location.type == "storage") != (move.to_location.type == "storage"):
        yield "stock_in" if move.to_location.type == "storage" else "stock_out"


class Exported:
    __slots__ = ()

    @classmethod
    @without_check_access
    def on_modification(cls, mode, records, field_names=None):
        super().on_modification(mode, records, field_names=field_names)
        if mode == "delete" or Transaction().context.get("from_touchmark"):
            return
        for record in cls.browse(records):
            for kind in exports(record, set(cls._fields if mode == "create" else field_names)):
                values = {"kind": kind, "subject": str(record)}
                if kind in REPEATABLE_KINDS or not find("touchmark.message", **values):
                    create("touchmark.message", key=str(uuid4()), title=record.rec_name, state="pending", **values)


class Linked:
    __slots__ = ()
    touchmark_id = fields.Char("Touchmark ID")

    @classmethod
    def copy(cls, records, default=None):
        cleared = {name: None for name in cls._fields if name.startswith("touchmark_")}
        return super().copy(records, default={**cleared, **(default or {})})


class Party(Linked, metaclass=PoolMeta):
    __name__ = "party.party"


class Lot(Linked, metaclass=PoolMeta):
    __name__ = "stock.lot"
    touchmark_recalls = fields.Text("Recalls", help="The id and the reason of each open recall.")
    touchmark_shipment = fields.Char("Delivered By", help="The id of the supplier's shipment.")
    touchmark_item = fields.Integer("Delivered As", help="The number of the item in that shipment.")


class Product(Linked, Exported, metaclass=PoolMeta):
    __name__ = "product.product"
    touchmark_source = fields.Char("Supplier's Part", help="A member's part, written as COMPANY/NUMBER.")
    touchmark_source_id = fields.Char("Supplier's Part ID")
    touchmark_terms = fields.Char("Accepted Royalty", help="The digest at the end of a failed batch's error.")

    @property
    def is_part(self):
        return bool(self.code) and self.type == "goods" and not self.consumable


class Bom(Exported, metaclass=PoolMeta):
    __name__ = "production.bom"


class Move(Linked, Exported, metaclass=PoolMeta):
    __name__ = "stock.move"

    @classmethod
    @ModelView.button
    def do(cls, moves):
        for move in moves:
            if move.lot and move.lot.touchmark_recalls and move.to_location.type in {"production", "customer"}:
                raise UserError(f"Lot {move.lot.number} is recalled. Use another lot.", move.lot.touchmark_recalls)
        super().do(moves)


class Production(Exported, metaclass=PoolMeta):
    __name__ = "production"


class Sale(Linked, Exported, metaclass=PoolMeta):
    __name__ = "sale.sale"


class SaleLine(Linked, metaclass=PoolMeta):
    """Its ledger id is the index of the order's line."""
    __name__ = "sale.line"
    touchmark_returned = fields.Float("Returned", help="The quantity of returns and reversed despatches.")

    def _get_shipped_quantity(self, shipment_type):
        return super()._get_shipped_quantity(shipment_type) - (self.touchmark_returned or 0)


class Shipment(Linked, Exported, metaclass=PoolMeta):
    __name__ = "stock.shipment.out"
    touchmark_link = fields.Char("Delivery Link", help="Shows certificates and recalls to an outside customer.")
