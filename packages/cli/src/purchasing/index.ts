import { commands } from "../session/command.ts";
import { addPurchaseShow } from "./purchase-show.ts";
import { addShipmentShow } from "./shipment-show.ts";

export const addCommands = commands(addShipmentShow, addPurchaseShow);
