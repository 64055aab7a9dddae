import { commands } from "../session/command.ts";
import { addPurchaseShow } from "./purchase-show.ts";
import { addPackingSlip, addShipmentShow } from "./shipment-show.ts";

export const addCommands = commands(addShipmentShow, addPackingSlip, addPurchaseShow);
