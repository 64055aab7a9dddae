import { test } from "vitest";
import { type Case, expectInboxes } from "../inbox-scene.ts";

test.each<Case>([
  ["rental", "contract.accept", ["Cy contract.accept lease @2 d"]],
  ["rental", "contract.restore ", ["Mia contract.restore lease", "Cy contract.fund lease @2 d"]],
  ["rental", "contract.fund", ["Cy contract.fund lease @3 d"]],
  ["rental", "endsAt=@3 d", ["Mia contract.terminate lease @3 d"]],
  ["rental", "contract.return", ["Cy contract.return lease @10 d"]],
  ["rental", "contract.acceptReturn", ["Mia contract.close lease"]],
  [
    "rental-damaged",
    "AWARD_TOO_HIGH",
    ["Mia contract.reviewDispute lease", "Cy contract.reviewDispute lease", "Arb contract.rule lease"],
  ],
])("each inbox has exactly its own tasks in %s before %s", expectInboxes);
