/**
 * Versions of designs (D-2, D-3).
 *
 *   claim → register, revise → LIVE → retire → RETIRED*
 *   LIVE, RETIRED → contest → CONTESTED → dismissed, ⏱ → as before · upheld → RETIRED*
 */
import {
  Amount,
  bytesToKey,
  compareBytes,
  digestSchema,
  equalBytes,
  type Id,
  list,
  optional,
  type TupleOf,
  text,
  tuple,
} from "@touchmark/core";
import type { RefusalCode } from "../../engine/codes.ts";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { needRole, tie } from "../identity/guards.ts";
import { currencyCode } from "../payments/currency-code.ts";
import { addAmounts } from "../payments/money.ts";
import { currencies } from "../payments/records.ts";
import { takeContent } from "./claims.ts";
import { countVersion, needOwnDesign } from "./design.ts";
import { offerLapsed, registered } from "./events.ts";
import { depthOf, payoutTable } from "./payout-table.ts";
import {
  AUTHORS_MAX,
  author,
  BPS,
  bps,
  CHARACTERISTICS_MAX,
  characteristic,
  designId,
  designs,
  designVersions,
  policySchema,
  REQUIRED_STEPS_MAX,
  remixApprovals,
  remixSchema,
  VERSION_MATERIALS_MAX,
  VERSION_PARENTS_MAX,
  type Version,
  versionId,
  versionMaterial,
} from "./records.ts";

const versionFields = {
  contentDigest: digestSchema,
  salt: digestSchema,
  mediaType: text(1, 64),
  metaDigest: digestSchema,
  processDigest: optional(digestSchema),
  requiredSteps: list(text(1, 32), 0, REQUIRED_STEPS_MAX),
  policy: policySchema,
  termsCode: text(1, 32),
  termsDigest: digestSchema,
  authors: list(author, 1, AUTHORS_MAX),
  parents: list(tuple({ version: versionId, bps }), 0, VERSION_PARENTS_MAX),
  remix: remixSchema,
  remixBps: bps,
  remixFloor: Amount.schema,
  currency: currencyCode,
  price: Amount.schema,
  materials: list(versionMaterial, 0, VERSION_MATERIALS_MAX),
  characteristics: list(characteristic, 0, CHARACTERISTICS_MAX),
} as const;
type VersionFields = TupleOf<typeof versionFields>;

const GUARD =
  "role designer; a claim of the content, older than a second and in time; the content unused; the authors' shares make 10,000; parents LIVE, willing, in the currency if they get anything, each with at least its remixBps; at most 8 generations and 32 ancestors; the price covers what all ancestors ask";
const CODES: readonly RefusalCode[] = [
  "CLAIM_TOO_YOUNG",
  "SHARES_WRONG",
  "BOUNDS_CROSSED",
  "REMIX_REFUSED",
  "CURRENCY_DIFFERS",
  "PARENT_TERMS_UNMET",
  "LINEAGE_TOO_LARGE",
];

export const register = operation({
  name: "design.register",
  number: 401,
  fields: versionFields,
  who: "claimant",
  guard: `${GUARD} → a design with its first version, LIVE`,
  codes: CODES,
  events: [registered],
  objects: ({ parents }) => parents.map((it) => it.version),
  since: 1,
  run(ctx, fields) {
    const design = ctx.newId("dsgn");
    const version = ctx.newId("vers");
    const none = { owner: ctx.acting, head: version, seq: 0, current: 0, offer: undefined };
    ctx.put(designs, design, none);
    addVersion(ctx, { design, version, previous: undefined }, fields);
  },
});

export const revise = operation({
  name: "design.revise",
  number: 402,
  fields: { design: designId, ...versionFields },
  who: "owner",
  guard: `not on offer; ${GUARD} → its next version, LIVE; earlier ones stay as they are`,
  codes: CODES,
  events: [registered, offerLapsed],
  objects: ({ design, parents }) => [design, ...parents.map((it) => it.version)],
  since: 1,
  run(ctx, { design, ...fields }) {
    const { head } = needOwnDesign(ctx, design);
    addVersion(ctx, { design, version: ctx.newId("vers"), previous: head }, fields);
  },
});

interface Place {
  readonly design: Id<"dsgn">;
  readonly version: Id<"vers">;
  readonly previous: Id<"vers"> | undefined;
}

function addVersion(ctx: Context, { design, version: id, previous }: Place, fields: VersionFields): void {
  const owner = ctx.acting;
  needRole(ctx, owner, "designer");
  needInOrder(fields);
  const { salt, contentDigest, price, currency, remixFloor } = fields;
  ctx.need(currencies, currency);
  const claimedAt = takeContent(ctx, id, { contentDigest, salt });
  const authors = authorsOf(ctx, fields);
  const { parents, depth, asked } = parentsOf(ctx, fields);
  const table = payoutTable(ctx, id, { parents, depth }, price);
  const record = ctx.need(designs, design);
  const seq = record.seq + 1;
  ctx.put(designs, design, { ...record, head: id, seq });
  countVersion(ctx, design, 1);
  ctx.put(designVersions, id, {
    ...saidOf(fields),
    ...{ design, seq, previous, claimedAt, authors, parents, depth, table },
    representations: [],
    minIn: Amount.of(Math.max(remixFloor, asked)),
    priceSeq: 1,
    dismissals: 0,
    wrongful: false,
    status: "LIVE",
  });
  const ids = parents.map((it) => it.version);
  const event = { design, version: id, seq, owner, contentDigest, policy: fields.policy, authors };
  ctx.emit(registered, { ...event, parents: ids, currency, price });
}

/** What stands in the version just as its owner said it. */
function saidOf(fields: VersionFields) {
  const { contentDigest, mediaType, metaDigest, processDigest, requiredSteps } = fields;
  const { policy, termsCode, termsDigest, remix, remixBps, remixFloor } = fields;
  const { currency, price, materials, characteristics } = fields;
  const content = { contentDigest, mediaType, metaDigest, processDigest, requiredSteps };
  const terms = { policy, termsCode, termsDigest, remix, remixBps, remixFloor, currency, price };
  return { ...content, ...terms, materials, characteristics };
}

/** What a version says of itself: nothing twice, and no least above its largest. */
function needInOrder({ requiredSteps, materials, characteristics }: VersionFields): void {
  for (const names of [requiredSteps, materials.map((it) => it.class), characteristics.map((it) => it.code)])
    check(new Set(names).size === names.length, "DUPLICATE");
  const isBounded = materials.every((it) => it.min <= it.max && it.max > 0);
  const isMeasurable = characteristics.every((it) => it.lower <= it.nominal && it.nominal <= it.upper);
  check(isBounded && isMeasurable, "BOUNDS_CROSSED");
}

/** Ascending, each once: who earns is tied to the version, and can't be gone when money comes. */
function authorsOf(ctx: Context, { authors }: VersionFields): Version["authors"] {
  const isWhole = authors.reduce((sum, it) => sum + it.bps, 0) === BPS;
  check(isWhole && authors.every((it) => it.bps > 0), "SHARES_WRONG");
  check(new Set(authors.map((it) => bytesToKey(it.payee))).size === authors.length, "DUPLICATE");
  for (const { payee } of authors) tie(ctx, payee);
  return [...authors].sort((a, b) => compareBytes(a.payee, b.payee));
}

interface Parentage {
  readonly parents: Version["parents"];
  readonly depth: number;
  /** The least that all of them together ask. */
  readonly asked: Amount;
}

function parentsOf(ctx: Context, { parents, currency }: VersionFields): Parentage {
  check(new Set(parents.map((it) => bytesToKey(it.version))).size === parents.length, "DUPLICATE");
  const given = parents.reduce((sum, it) => sum + it.bps, 0);
  check(given <= BPS, "SHARES_WRONG", { given });
  const found = parents.map((it) => ({ ...it, parent: needWilling(ctx, it.version) }));
  for (const { parent, bps: share } of found) {
    check(share >= parent.remixBps, "PARENT_TERMS_UNMET", { bps: share, least: parent.remixBps });
    // Nothing is exchanged on the way, so who is paid in another currency gets nothing, and must ask for nothing.
    check(parent.currency === currency || (share === 0 && parent.minIn === 0), "CURRENCY_DIFFERS");
  }
  return {
    parents: found
      .map(({ version, bps: share, parent }) => ({ version, bps: share, minIn: parent.minIn }))
      .sort((a, b) => compareBytes(a.version, b.version)),
    depth: depthOf(found.map((it) => it.parent)),
    asked: found.reduce((sum, it) => addAmounts(sum, it.parent.minIn), Amount.of(0)),
  };
}

/** D-3: a parent that is LIVE, and whose terms let the acting participant derive from it. */
function needWilling(ctx: Context, id: Id<"vers">): Version {
  const parent = ctx.need(designVersions, id);
  check(parent.status === "LIVE", "WRONG_STATUS");
  if (parent.remix === "open") return parent;
  const isOwn = equalBytes(ctx.need(designs, parent.design).owner, ctx.acting);
  const approval = { version: id, designer: ctx.acting };
  const isApproved = parent.remix === "approval" && ctx.get(remixApprovals, approval) !== undefined;
  check(isOwn || isApproved, "REMIX_REFUSED");
  return parent;
}
