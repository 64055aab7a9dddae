import type { Id } from "@touchmark/core";
import type { licencesModule } from "../../../src/modules/designs/licences/module.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import { type Licence, licences } from "../../../src/records/licences.ts";
import type { ActionTable, WalkAction, World } from "../world.ts";

function grant(world: World): WalkAction | undefined {
  const found = world.pickLikely(designVersions, (it) => it.status === "LIVE");
  const design = found && world.find(designs, found[1].design);
  if (found === undefined || design === undefined) return undefined;
  const [id] = found;
  const [quota, scrap, tests] = [world.prng.below(20), world.prng.below(3), world.prng.below(3)];
  const until = world.deadline(world.parameter("deadlineMax"));
  const restrictions = { machine: undefined, order: undefined, until };
  const subject = { kind: "version", id } as const;
  const grantee = world.withRole("maker");
  return world.by(design.owner, {
    kind: "licence.grant",
    subject,
    grantee,
    ...restrictions,
    quota,
    scrap,
    tests,
  });
}

function take(world: World): WalkAction | undefined {
  const found = world.pickLikely(designVersions, (it) => it.status === "LIVE" && it.policy === "licensed");
  if (found === undefined) return undefined;
  const until = world.deadline(world.parameter("deadlineMax"));
  const [version] = found;
  const quota = world.prng.below(20);
  return world.by(world.withRole("maker"), { kind: "licence.take", version, order: undefined, quota, until });
}

function activeLicence(world: World): readonly [Id<"licn">, Licence] | undefined {
  return world.pickLikely(licences, (it) => it.status === "ACTIVE");
}

/** The current owner of the licensed design. */
function licensorOf(world: World, { version }: Licence): Id<"acct"> {
  const record = world.find(designVersions, version);
  return (record && world.find(designs, record.design)?.owner) ?? world.anyParticipant();
}

type LicenceOperation = keyof (typeof licencesModule)["operations"];

export const licenceActions: ActionTable<LicenceOperation> = {
  "licence.grant": [1.5, grant],
  "licence.take": [1, take],
  "licence.revoke": [
    0.7,
    (world) => {
      const found = activeLicence(world);
      if (found === undefined) return undefined;
      const [licence, record] = found;
      const by = world.pick([record.grantee, licensorOf(world, record)]);
      return world.by(by, { kind: "licence.revoke", licence });
    },
  ],
};
