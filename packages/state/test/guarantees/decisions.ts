/** Decisions that an honest company makes about one unit. The attackers may act between its signing and its execution. */
import { must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { Deal } from "./deal.ts";
import { DOCUMENT } from "./network.ts";
import type { View } from "./observe.ts";
import * as ops from "./operations.ts";

/** Starts the name of each stage. */
export const DECISION_STAGE = "signed, ";
export const REPLACEMENT = "a replacement";
export const PURCHASE = "a purchase";

export interface Decision {
  readonly name: string;
  readonly by: string;
  readonly unit: string;
  /** What the company saw when it signed. */
  readonly seen: View;
  /** The ledger when the decision took effect. */
  executed?: View;
}

type Stages = Generator<string, void>;

function withParts(op: Named, view: View, unit: string): Named {
  return { partChanges: view.goods.get(unit)?.partChanges, ...op };
}

/** If the ledger refuses the signed operation, the company looks at the unit again. */
export function* decide(deal: Deal, by: string, name: string, unit: string, op: Named): Stages {
  const { world } = deal;
  const decision: Decision = { name, by, unit, seen: world.view };
  deal.decisions.push(decision);
  // The preview adds the acknowledgement of the warnings that the unit has now.
  const preview = world.fork();
  preview.submit({ by, label: `signed ${name}`, ops: [withParts(op, world.view, unit)] });
  const signed = must(preview.steps.at(-1)?.request, "the previewed request");
  yield DECISION_STAGE + name;
  if (world.block([signed])[0]?.refusal === undefined) decision.executed = world.view;
  else deal.act(by, name, withParts(op, world.view, unit));
}

/** The maker finds a defect in its unit, and the design's owner accepts it. */
export function* concede(deal: Deal, unit: string): Stages {
  const op = { kind: "unit.concede", unit, digest: DOCUMENT };
  deal.act("Maker", "find a defect", { ...ops.passUnit("Maker", unit), defect: ops.reason });
  yield* decide(deal, "Designer", "a concession", unit, op);
  deal.act("Maker", "concede", op);
}

/** The maker offers a unit of its own in place of a recalled one. The buyer accepts it as it is then. */
export function* replace(deal: Deal, recall: string, recalled: string): Stages {
  const { world } = deal;
  const unit = deal.ownUnit("Maker", "replacement");
  const terms = { recall, unit: recalled, remedy: { kind: "replacement", unit } };
  const decision: Decision = { name: REPLACEMENT, by: "Maker", unit, seen: world.view };
  deal.act("Maker", "offer a replacement", { kind: "recall.offerRemedy", ...terms, until: world.inDays(30) });
  deal.decisions.push(decision);
  yield DECISION_STAGE + decision.name;
  deal.act(
    "Buyer",
    "take the replacement",
    withParts({ kind: "recall.acceptRemedy", ...terms }, world.view, unit),
  );
  if (world.last("unit.remedied") !== undefined) decision.executed = world.view;
}
