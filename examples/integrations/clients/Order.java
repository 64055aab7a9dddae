import touchmark.ApiClient;
import touchmark.ApiException;
import touchmark.api.*;
import touchmark.model.*;

/** Mia orders 500 nuts from Max, and receives them. See docs/guide/integrations/quick-start.md. */
void main() throws ApiException {
  var supplier = connect("MAX");
  var parts = new PartsApi(supplier);
  var production = new ProductionApi(supplier);
  var selling = new PurchasingApi(supplier);
  var buying = new PurchasingApi(connect("MIA"));

  run(parts::partCreate, PartCreateRequest::getStatus, "create-nut", new PartCreateInput().number("NUT-6").name("Nut"));
  run(parts::partShare, PartShareRequest::getStatus, "share-nut", new PartShareInput().addPartsItem("NUT-6").with("Mia Fertigung GmbH"));

  var order = new PurchaseCreateInput()
      .reference("PO3001")
      .supplier("Max Vermeer Techniek BV")
      .payment(PurchaseCreateInput.PaymentEnum.RECEIPT)
      .addLinesItem(new PurchaseLine().part("Max Vermeer Techniek BV/NUT-6").quantity("500").price("0.12"));
  run(buying::purchaseCreate, PurchaseCreateRequest::getStatus, "order-3001", order);
  if (selling.getPurchase("PO3001").getRecord().getStatus().toString().equals("PLACED")) {
    var confirmation = new PurchaseConfirmInput().purchase("PO3001");
    // A real supplier checks seen.getSummary() first.
    var seen = selling.purchaseConfirm("check-3001", confirmation, true, null);
    run(selling::purchaseConfirm, PurchaseConfirmRequest::getStatus, "confirm-3001", confirmation.acceptTerms(seen.getTerms()));
  }

  var batch = new ProductionBatchCreateInput().part("NUT-6").quantity("500").batchNumber("B3001");
  run(production::productionBatchCreate, ProductionBatchCreateRequest::getStatus, "make-3001", batch);
  var shipment = new ShipmentDespatchInput().reference("DN3001").purchase("PO3001");
  var sent = run(selling::shipmentDespatch, ShipmentDespatchRequest::getStatus, "despatch-3001", shipment);
  var receipt = new ShipmentReceiveInput().shipment(sent.getResult().getShipment());
  run(buying::shipmentReceive, ShipmentReceiveRequest::getStatus, "receive-3001", receipt);

  var filled = buying.getPurchase("PO3001").getRecord().getLines().getFirst();
  IO.println("PO3001: received " + filled.getReceived() + " " + filled.getUnit());
}

ApiClient connect(String name) {
  var client = new ApiClient();
  client.updateBaseUri(System.getenv(name));
  var authorization = "Bearer " + System.getenv(name + "_KEY");
  return client.setRequestInterceptor(request -> request.header("Authorization", authorization));
}

interface Task<Input, Request> {
  Request send(String idempotencyKey, Input input, Boolean dryRun, Integer wait) throws ApiException;
}

/** Repeats the request until it has finished. A refusal throws ApiException. */
<Input, Request> Request run(
    Task<Input, Request> task, Function<Request, RequestStatus> status, String idempotencyKey, Input input)
    throws ApiException {
  Request request;
  do {
    request = task.send(idempotencyKey, input, null, null);
  } while (status.apply(request) == RequestStatus.RUNNING);
  if (status.apply(request) != RequestStatus.SUCCEEDED) {
    throw new IllegalStateException(request.toString());
  }
  return request;
}
