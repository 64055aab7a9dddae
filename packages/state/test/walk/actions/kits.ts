import type { kitsModule } from "../../../src/modules/designs/kits/module.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { kits } from "../../../src/records/kits.ts";
import type { ActionTable } from "../world.ts";

export const kitActions: ActionTable<keyof (typeof kitsModule)["operations"]> = {
  "kit.publish": [
    4,
    (world) => {
      const isTest = world.chance(0.9);
      const found = world.pickLikely(
        jobs,
        (it) => it.status === "COMPLETED" && (!isTest || it.type === "test"),
      );
      if (found === undefined) return undefined;
      const [job, { maker }] = found;
      return world.by(maker, {
        kind: "kit.publish",
        job,
        reportDigest: world.digest(),
        fee: world.amountUpTo(9),
      });
    },
  ],
  "kit.reprice": [
    6,
    (world) => {
      const found = world.pickLikely(kits, (it) => it.status === "LIVE");
      return (
        found && world.by(found[1].author, { kind: "kit.reprice", kit: found[0], fee: world.amountUpTo(9) })
      );
    },
  ],
  "kit.retire": [
    6,
    (world) => {
      const found = world.pickLikely(kits, (it) => it.status === "LIVE");
      return found && world.by(found[1].author, { kind: "kit.retire", kit: found[0] });
    },
  ],
};
