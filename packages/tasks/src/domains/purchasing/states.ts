export { purchaseState } from "../../shared/purchasing/purchase-state.ts";

export { shipmentState } from "./shipment-page.ts";
