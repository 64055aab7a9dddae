import { expect, test } from "vitest";
import { storageWarnings } from "../src/runtime/storage-watch.ts";

test.each([
  [79, 79, []],
  [80, 0, ["80% of your storage budget"]],
  [140, 80, ["100% of your storage budget", "80% of your quota"]],
])(
  "a budget at %i percent and a state quota at %i percent give the warnings %j",
  (budgetPercent, statePercent, texts) => {
    expect(storageWarnings({ budgetPercent, statePercent })).toEqual(
      texts.map((it) => expect.stringContaining(it)),
    );
  },
);
