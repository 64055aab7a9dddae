import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addOfferCommands } from "./offer.ts";
import { addOrderCommands } from "./order.ts";
import { addDisputeCommands } from "./order-disputes.ts";
import { addAssembleCommands } from "./order-parts.ts";
import { addOrderShowCommands } from "./order-show.ts";
import { addRfqCommands } from "./rfq.ts";
import { addRfqShowCommands } from "./rfq-show.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addOfferCommands(program, sessionOf);
  addOrderCommands(program, sessionOf);
  addDisputeCommands(program, sessionOf);
  addAssembleCommands(program, sessionOf);
  addOrderShowCommands(program, sessionOf);
  addRfqCommands(program, sessionOf);
  addRfqShowCommands(program, sessionOf);
}
