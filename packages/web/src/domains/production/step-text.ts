import type { OrderProduction, ProductionStep } from "@touchmark/tasks/internal/production";
import { countOf } from "../../ui/text.ts";

interface StepText {
  /** In lowercase, so that it can follow "Waiting for mia to". */
  readonly task: string;
  /** For the participant who must act. */
  readonly help: string;
}

function receivingHelp({ order, units }: OrderProduction): string {
  const scan = units.some((it) => it.seals.length > 0) ? "Each seal's chip is scanned first. " : "";
  const canExamine = order.received.length < order.units.length;
  const examine = canExamine
    ? " To examine the units first, take custody only, which starts the review window."
    : "";
  return `${scan}Receiving releases the payment. With a late penalty, the maker must agree first.${examine}`;
}

export function stepText(step: ProductionStep, production: OrderProduction): StepText {
  const units = "units" in step ? countOf(step.units.length, "unit") : "";
  const { terms } = production.order;
  switch (step.kind) {
    case "openJob":
      return {
        task: `make ${countOf(step.quantity, "unit")}`,
        help: "Choose the machine, and a lot for each material that the design lists. They appear in each unit's passport.",
      };
    case "startJob":
      return { task: "start the job", help: "The machine signs the start with its own key." };
    case "finishJob":
      return {
        task: "finish the job",
        help: "Record the serial numbers, and how much of any listed material was used.",
      };
    case "assemble":
      return {
        task: `install the parts of ${units}`,
        help: "The parts come from this order's sub-orders, and then from your stock.",
      };
    case "inspect":
      return {
        task: `inspect ${units}`,
        help: "The ledger compares your measurements with the design's tolerances.",
      };
    case "replace":
      return {
        task: `rework or replace ${units}`,
        help: "A unit that failed its inspection cannot ship. Rework it, or scrap it and make another.",
      };
    case "unblock":
      return {
        task: `replace ${units} with an unusable seal`,
        help: "An arbiter can clear a suspected seal, and a suspended one can be resumed. A retired seal needs a new one in the same slot. Otherwise scrap the unit and make another.",
      };
    case "attachSeals":
      return {
        task: `seal ${units}`,
        help: "A seal's chip proves later that an item is the one in its passport.",
      };
    case "activateSeals":
      return {
        task: `activate the seals of ${units}`,
        help: "Scan each chip to confirm that it is on the right unit.",
      };
    case "askCertifier":
      return {
        task: `ask a certifier to activate the new seals of ${units}`,
        help: "They replace activated seals or used codes, so an independent certifier must examine the units and scan their chips.",
      };
    case "ship":
      return {
        task: "ship the order",
        help:
          terms.lotStandards.length + terms.unitStandards.length > 0
            ? "The order requires certificates. The ledger refuses the shipment until they are all issued."
            : `This offers the units to the ${terms.carrier ? "carrier" : "buyer"}.`,
      };
    case "deliver":
      return {
        task: "deliver the order",
        help: "This offers the units to the buyer and starts the time for disputes.",
      };
    case "receive":
      return { task: "receive the order", help: receivingHelp(production) };
    case "takeCustody":
      return {
        task: "take custody of the units",
        help: "The payment stays in escrow. If no arbiter rules, you pay for the units that you have.",
      };
  }
}
