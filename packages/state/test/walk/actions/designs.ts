import { bytesToHex, type Digest, type Id, Quantity } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import { minContestBond } from "../../../src/modules/designs/contests.ts";
import type { designsModule } from "../../../src/modules/designs/module.ts";
import { claimDigest } from "../../../src/modules/designs/versions.ts";
import type { partsModule } from "../../../src/modules/parts/module.ts";
import { type BillLine, materialLine } from "../../../src/records/bills.ts";
import {
  CLAIM_AGE_MIN,
  claims,
  contests,
  type Design,
  designOffers,
  designs,
  designVersions,
  lapsedContests,
  type Version,
} from "../../../src/records/designs.ts";
import { arbiterDraws } from "../../../src/shared/arbitration/records.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import { drawAssembly } from "./bills.ts";
import { CLASSES, UNIT } from "./materials.ts";

interface Content {
  readonly contentDigest: Digest;
  readonly salt: Digest;
}

/** The content and salt behind each claim. The ledger stores only the claim digest. */
const contents = new WeakMap<World, Map<string, Content>>();

function contentsOf(world: World): Map<string, Content> {
  const known = contents.get(world) ?? new Map<string, Content>();
  contents.set(world, known);
  return known;
}

function claim(world: World): WalkAction {
  const designer = world.withRole("designer");
  const known = [...contentsOf(world).values()];
  // Sometimes reuse content that is already claimed or registered.
  const isCopied = known.length > 0 && world.chance(0.1);
  const contentDigest = isCopied ? world.pick(known).contentDigest : world.digest();
  const content = { contentDigest, salt: world.digest() };
  const digest = claimDigest(world.chain, designer, content);
  contentsOf(world).set(bytesToHex(digest), content);
  return world.by(designer, { kind: "design.claim", claim: digest });
}

/** Picks a claim, usually one that is old enough to register, and returns its content. */
function pickClaim(
  world: World,
  by?: Id<"acct">,
): { readonly by: Id<"acct">; readonly content: Content } | undefined {
  const isOldEnough = ({ at }: { readonly at: bigint }) => world.now > at + CLAIM_AGE_MIN;
  const found = world.pickLikely(
    claims,
    (it, key) => isOldEnough(it) && (by === undefined || isSame(key.by, by)),
  );
  const content = found && contentsOf(world).get(bytesToHex(found[0].claim));
  return found && content && { by: found[0].by, content };
}

type Registration = Omit<Extract<Op, { kind: "design.register" }>, "kind">;

function drawAuthors(world: World, by: Id<"acct">): Registration["authors"] {
  const other = world.otherThan(by);
  const bps = world.pick([5_000, 3_333, 1]);
  const shared = [
    { payee: by, bps },
    { payee: other, bps: 10_000 - bps },
  ];
  return world.chance(0.5) ? [{ payee: by, bps: 10_000 }] : shared;
}

/** Up to three parent versions, usually remixable, each with roughly its minimum share. */
function drawParents(world: World): Registration["parents"] {
  const candidates = Array.from({ length: world.pick([0, 0, 1, 2, 3]) }, () =>
    world.pickLikely(designVersions, (it) => it.status === "LIVE" && it.remix !== "none"),
  );
  const parents = new Map(
    candidates.flatMap((it) => (it === undefined ? [] : [[bytesToHex(it[0]), it] as const])),
  );
  return [...parents.values()].map(([version, { remixBps }]) => ({
    version,
    bps: world.chance(0.9) ? remixBps + world.prng.below(500) : Math.max(0, remixBps - 1),
  }));
}

const SIZE = { code: "D1", nominal: 100, lower: 95, upper: 105, unit: "um" };

function drawMaterial(world: World): BillLine {
  const min = world.prng.between(1, 5);
  return materialLine({
    class: world.pick(CLASSES),
    unit: UNIT,
    min: Quantity.of(min),
    max: Quantity.of(min + 2),
  });
}

function drawVersion(world: World, by: Id<"acct">, content: Content): Registration {
  const parents = drawParents(world);
  const [first] = parents;
  const parent = first && world.find(designVersions, first.version);
  const fields: Registration = {
    ...content,
    mediaType: "model/3mf",
    metaDigest: world.digest(),
    processDigest: undefined,
    requiredSteps: world.pick([[], ["anneal"]]),
    policy: world.pick(["open", "licensed", "licensed", "private"]),
    termsCode: "TM-1",
    termsDigest: world.digest(),
    authors: drawAuthors(world, by),
    parents,
    remix: world.pick(["open", "open", "approval", "none"]),
    remixBps: world.pick([0, 1, 1_000, 2_500]),
    remixFloor: world.chance(0.1) ? undefined : world.amountUpTo(world.pick([1, 5])),
    currency: parent?.currency ?? world.currency(),
    price: world.amountUpTo(world.pick([10, 500, 500, 99_991])),
    bill: world.chance(0.5) ? [] : [drawMaterial(world)],
    characteristics: world.chance(0.4) ? [] : [SIZE],
  };
  return { ...fields, ...drawAssembly(world, fields.bill ?? []) };
}

function register(world: World): WalkAction | undefined {
  const found = pickClaim(world);
  return (
    found && world.by(found.by, { kind: "design.register", ...drawVersion(world, found.by, found.content) })
  );
}

function revise(world: World): WalkAction | undefined {
  const found = pickClaim(world);
  if (found === undefined) return undefined;
  const design = world.pickLikely(designs, (it, id) => isSame(it.owner, found.by) && !isOffered(world, id));
  const fields = drawVersion(world, found.by, found.content);
  return design && world.by(found.by, { kind: "design.revise", design: design[0], ...fields });
}

/** Builds an operation on a live version, sent by the design's owner. */
function byOwner(
  world: World,
  matches: (it: Version) => boolean,
  op: (id: Id<"vers">, it: Version) => Op,
): WalkAction | undefined {
  const found = world.pickLikely(designVersions, (it) => it.status === "LIVE" && matches(it));
  const design = found && world.find(designs, found[1].design);
  return found && design && world.by(design.owner, op(...found));
}

function addRepresentation(world: World): WalkAction | undefined {
  const found = world.pickLikely(designVersions, (it) => it.status === "LIVE");
  const owner = found && world.find(designs, found[1].design)?.owner;
  const other = owner && pickClaim(world, owner);
  if (found === undefined || other === undefined) return undefined;
  const { contentDigest: digest, salt } = other.content;
  return world.by(other.by, { kind: "design.addRepresentation", version: found[0], digest, salt });
}

function isOffered(world: World, id: Id<"dsgn">): boolean {
  return world.find(designOffers, id) !== undefined;
}

function offeredDesign(world: World): readonly [Id<"dsgn">, Design] | undefined {
  return world.pickLikely(designs, (_, id) => isOffered(world, id));
}

function accept(world: World): WalkAction | undefined {
  const found = offeredDesign(world);
  if (found === undefined) return undefined;
  const [design, { head, current }] = found;
  const offer = world.find(designOffers, design);
  const to = offer === undefined || world.chance(0.1) ? world.anyParticipant() : offer.to;
  return world.by(to, { kind: "design.accept", design, head, current, price: offer?.price });
}

function contest(world: World): WalkAction | undefined {
  const found = world.pickLikely(designVersions, (it) => it.status !== "CONTESTED");
  if (found === undefined) return undefined;
  const [version, record] = found;
  const minBond = minContestBond(world.parameter("contestBond"), record.dismissals);
  const funded = world.pickLikely(
    balances,
    (it, key) => it.free >= minBond && key.currency === record.currency,
  );
  const contester = funded?.[0].account ?? world.anyParticipant();
  const lapses = world.find(lapsedContests, { version, contester }) ?? 0;
  const bond = world.amountNear(minContestBond(minBond, lapses));
  return world.by(contester, { kind: "design.contest", version, bond, reason: world.digest() });
}

type DesignOperation = keyof (typeof designsModule)["operations"] | keyof (typeof partsModule)["operations"];

export const designActions: ActionTable<Exclude<DesignOperation, `part.${string}`> | "arbiter.reject"> = {
  "design.claim": [4, claim],
  "design.register": [5, register],
  "design.revise": [1.5, revise],
  "design.reprice": [
    1,
    (world) =>
      byOwner(
        world,
        () => true,
        (version, { minIn }) => {
          const price = world.chance(0.5) ? world.amountNear(minIn) : world.amountUpTo(500);
          return { kind: "design.reprice", version, price };
        },
      ),
  ],
  "design.addRepresentation": [1, addRepresentation],
  "design.approveRemix": [
    1,
    (world) =>
      byOwner(
        world,
        (it) => it.remix === "approval",
        (version) => ({ kind: "design.approveRemix", version, designer: world.withRole("designer") }),
      ),
  ],
  "design.assign": [
    1,
    (world) => {
      const found = world.pickMatching(designVersions, () => true);
      if (found === undefined) return undefined;
      const from = world.pick(found[1].authors).payee;
      return world.by(from, { kind: "design.assign", version: found[0], to: world.otherThan(from) });
    },
  ],
  "design.offer": [
    1.5,
    (world) => {
      const found = world.pickLikely(designs, (_, id) => !isOffered(world, id));
      if (found === undefined) return undefined;
      const [design, { owner }] = found;
      const price = world.chance(0.5)
        ? undefined
        : { currency: world.currency(), amount: world.amountUpTo(20) };
      const until = world.deadline(world.parameter("deadlineMax"));
      return world.by(owner, { kind: "design.offer", design, to: world.otherThan(owner), price, until });
    },
  ],
  "design.accept": [1.5, accept],
  "design.rescind": [
    0.5,
    (world) => {
      const found = offeredDesign(world);
      if (found === undefined) return undefined;
      const [design, { owner }] = found;
      const offer = world.find(designOffers, design);
      return world.by(world.pick([owner, offer?.to ?? owner]), { kind: "design.rescind", design });
    },
  ],
  "design.retire": [
    0.5,
    (world) =>
      byOwner(
        world,
        () => true,
        (version) => ({ kind: "design.retire", version }),
      ),
  ],
  "design.contest": [1.5, contest],
  "design.resolve": [
    1.5,
    (world) => {
      const found = world.pickLikely(contests, () => true);
      if (found === undefined) return undefined;
      const [version, { arbiter }] = found;
      const upheld = world.chance(0.5);
      return (
        arbiter && world.by(arbiter, { kind: "design.resolve", version, upheld, reason: world.digest() })
      );
    },
  ],
  "design.appeal": [
    2,
    (world) => {
      const found = world.pickLikely(contests, (it) => it.ruling !== undefined && it.appeal === undefined);
      if (found === undefined) return undefined;
      const [version, { ruling, contester }] = found;
      const author = world.find(designVersions, version)?.authors[0]?.payee;
      const by = ruling?.upheld === true ? author : contester;
      return by && world.by(by, { kind: "design.appeal", version, reason: world.digest() });
    },
  ],
  "design.confirm": [
    0.5,
    (world) => {
      const found = world.pickMatching(designVersions, () => true);
      return (
        found && world.by(world.pick(found[1].authors).payee, { kind: "design.confirm", version: found[0] })
      );
    },
  ],
  "arbiter.reject": [
    1,
    (world) => {
      const found = world.pickLikely(arbiterDraws, (it) => it.candidate !== undefined);
      return found && world.by(found[1].respondent, { kind: "arbiter.reject", case: found[0] });
    },
  ],
};
