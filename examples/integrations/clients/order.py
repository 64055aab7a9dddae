"""Mia orders 500 bolts from Max, and receives them. See docs/guide/integrations/quick-start.md."""
import os

import touchmark as tm


def connect(name):
    return tm.ApiClient(tm.Configuration(host=os.environ[name], access_token=os.environ[f"{name}_KEY"]))


def run(task, idempotency_key, body):
    """Repeats the request until it has finished. A refusal raises tm.ApiException."""
    request = task(idempotency_key, body)
    while request.status == "running":
        request = task(idempotency_key, body)
    if request.status != "succeeded":
        raise RuntimeError(f"{request.task} is {request.status}: {request.message}")
    print(request.message)


buyer, supplier = connect("MIA"), connect("MAX")
buying, selling = tm.PurchasingApi(buyer), tm.PurchasingApi(supplier)
parts, production = tm.PartsApi(supplier), tm.ProductionApi(supplier)

run(parts.part_create, "create-bolt", tm.PartCreateInput(number="BOLT-6", name="Bolt"))
run(parts.part_share, "share-bolt", tm.PartShareInput(parts=["BOLT-6"], var_with="mia"))

line = tm.PurchaseLine(part="max/BOLT-6", quantity="500", price="0.12")
order = tm.PurchaseCreateInput(reference="PO2001", supplier="max", payment="receipt", lines=[line])
run(buying.purchase_create, "order-2001", order)
if selling.get_purchase("PO2001").record.status == "PLACED":
    # A real supplier checks seen.summary first.
    seen = selling.purchase_confirm("check-2001", tm.PurchaseConfirmInput(purchase="PO2001"), dry_run=True)
    run(selling.purchase_confirm, "confirm-2001", tm.PurchaseConfirmInput(purchase="PO2001", accept_terms=seen.terms))

batch = tm.ProductionBatchCreateInput(part="BOLT-6", quantity="500", number="B2001")
run(production.production_batch_create, "make-2001", batch)
run(selling.shipment_despatch, "despatch-2001", tm.ShipmentDespatchInput(reference="DN2001", purchase="PO2001"))
run(buying.shipment_receive, "receive-2001", tm.ShipmentReceiveInput(shipment="DN2001"))

[filled] = buying.get_purchase("PO2001").record.lines
print(f"PO2001: received {filled.received} {filled.unit}")
