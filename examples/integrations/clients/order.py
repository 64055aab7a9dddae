"""Mia orders 500 bolts from Max, and receives them. See docs/guide/integrations/quick-start.md."""
import os
from typing import Protocol

from touchmark import AuthenticatedClient, models as tm
from touchmark.api.parts import part_create, part_share
from touchmark.api.production import (
    production_batch_create, production_batch_inspect, production_lot_quarantine, production_lot_release,
    production_lot_split,
)
from touchmark.api.purchasing import get_purchase, purchase_confirm, purchase_create, shipment_despatch, shipment_receive
from touchmark.types import Unset


class Request[Result](Protocol):
    status: tm.RequestStatus

    @property
    def result(self) -> Result | Unset: ...


class Task[Body, Result](Protocol):
    def __call__(
        self, *, client: AuthenticatedClient, body: Body, idempotency_key: str
    ) -> Request[Result] | tm.Problem | None: ...


def checked[T](response: T | tm.Problem | None) -> T:
    if response is None or isinstance(response, tm.Problem):
        raise RuntimeError(response)
    return response


def run[Body, Result](client: AuthenticatedClient, task: Task[Body, Result], key: str, body: Body) -> Result:
    """Repeats the request until it has finished."""
    while True:
        request: Request[Result] = checked(task(client=client, body=body, idempotency_key=key))
        if not isinstance(request.result, Unset):
            return request.result
        if request.status != tm.RequestStatus.RUNNING:
            raise RuntimeError(request)


buyer, supplier = (AuthenticatedClient(os.environ[it], token=os.environ[f"{it}_KEY"]) for it in ("MIA", "MAX"))

bolt = run(supplier, part_create.sync, "create-bolt", tm.PartCreateInput(number="BOLT-6", name="Bolt"))
run(supplier, part_share.sync, "share-bolt", tm.PartShareInput(parts=[bolt.part], with_="Mia Fertigung GmbH"))

order = run(buyer, purchase_create.sync, "order-2001", tm.PurchaseCreateInput(
    reference="PO2001", supplier="Max Vermeer Techniek BV", payment=tm.PurchaseCreateInputPayment.RECEIPT,
    lines=[tm.PurchaseLine(part=bolt.part, quantity="500", price="0.12")],
))
if checked(get_purchase.sync(order.purchase, client=supplier)).record.status == "PLACED":
    answer = tm.PurchaseConfirmInput(purchase=order.purchase)
    # A real supplier checks seen.summary first.
    seen = checked(purchase_confirm.sync(client=supplier, body=answer, idempotency_key="check-2001", dry_run=True))
    answer.accept_terms = seen.terms
    print("Confirmed", run(supplier, purchase_confirm.sync, "confirm-2001", answer).purchase)

batch = run(supplier, production_batch_create.sync, "make-2001",
            tm.ProductionBatchCreateInput(part=bolt.part, quantity="500", batch_number="B2001"))
inspection = run(supplier, production_batch_inspect.sync, "inspect-2001",
                 tm.ProductionBatchInspectInput(batch=batch.lot, sample=20, defective=0))
print("Inspection:", inspection.verdict)

sent = run(supplier, shipment_despatch.sync, "despatch-2001",
           tm.ShipmentDespatchInput(reference="DN2001", purchase=order.purchase))
received = run(buyer, shipment_receive.sync, "receive-2001", tm.ShipmentReceiveInput(shipment=sent.shipment))

sample = run(buyer, production_lot_split.sync, "sample-2001",
             tm.ProductionLotSplitInput(lot=received.lots[0], quantities=["5"]))
held = run(buyer, production_lot_quarantine.sync, "hold-2001",
           tm.ProductionLotQuarantineInput(lot=sample.lots[0], reason="Thread check"))
released = run(buyer, production_lot_release.sync, "release-2001",
               tm.ProductionLotReleaseInput(lot=held.lots[0]))
print("Released", ", ".join(released.lots))

[filled] = checked(get_purchase.sync(order.purchase, client=buyer)).record.lines
print(f"PO2001: received {filled.received} {filled.unit}")
