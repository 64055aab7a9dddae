import { purchaseState } from "../../shared/purchasing/purchase-state.ts";
import { shipmentState } from "./shipment-page.ts";

export { purchaseState };

export const STATE_RULES = { purchaseState, shipmentState };
