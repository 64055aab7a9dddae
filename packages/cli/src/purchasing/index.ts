import { commands } from "../session/command.ts";
import { addPurchaseShow } from "./purchase-show.ts";

export const addCommands = commands(addPurchaseShow);
