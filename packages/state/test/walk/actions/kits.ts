import type { kitsModule } from "../../../src/modules/kits/module.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { kits } from "../../../src/records/kits.ts";
import type { Deeds } from "../world.ts";

/** Kits of jobs that went well, and now and then of others. */
export const kitDeeds: Deeds<keyof (typeof kitsModule)["operations"]> = {
  "kit.publish": [
    4,
    (world) => {
      const isTest = world.chance(0.9);
      const found = world.mostly(jobs, (it) => it.status === "COMPLETED" && (!isTest || it.type === "test"));
      if (found === undefined) return undefined;
      const [job, { maker }] = found;
      return world.by(maker, {
        kind: "kit.publish",
        job,
        reportDigest: world.digest(),
        fee: world.amountTo(9),
      });
    },
  ],
  "kit.reprice": [
    6,
    (world) => {
      const found = world.mostly(kits, (it) => it.status === "LIVE");
      return (
        found && world.by(found[1].author, { kind: "kit.reprice", kit: found[0], fee: world.amountTo(9) })
      );
    },
  ],
  "kit.retire": [
    6,
    (world) => {
      const found = world.mostly(kits, (it) => it.status === "LIVE");
      return found && world.by(found[1].author, { kind: "kit.retire", kit: found[0] });
    },
  ],
};
