/**
 * SE-4: a seal proves that it is there, now. What its chip signs names a block that nobody could know before, who asks,
 * and what for: so no answer can be made in advance, be used by another, or for something else.
 *
 * Is it used twice? A chip with a counter never shows the same number twice. Of one without, each answer must be to a
 * newer block than the one before. So nothing has to be remembered but a number in the seal.
 *
 * Is there a second chip with the same key? A number that goes back can be an old answer that comes late. But an answer
 * to a block that came after the last number was taken in was given later than that one: then there are two chips.
 */
import {
  binary,
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  equalBytes,
  Height,
  type Id,
  SIGNATURE_BYTES,
  subtractNanos,
  tuple,
  type ValueOf,
  variant,
  withEncoded,
} from "@touchmark/core";
import { blocks } from "../../engine/blocks.ts";
import type { RefusalCode } from "../../engine/codes.ts";
import { type Chain, type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { acct } from "../identity/records.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { sealDoubted, sealProven } from "../orders/progress.ts";
import { orderId, orders } from "../orders/records.ts";
import { units } from "../units/records.ts";
import { extendThread } from "../units/thread.ts";
import { holdersOf } from "../units/unit.ts";
import { needActivator } from "./activation.ts";
import { type Answer, answerSchema, type Heard, listen } from "./chip.ts";
import { activated, doubted, proven, tampered } from "./events.ts";
import { type Seal, sealId, seals } from "./records.ts";

/** What for. */
const purposeSchema = variant({
  /** To see whether it is there. */
  check: [1, {}],
  /** The second party's word that it is on the right thing. */
  activate: [2, {}],
  /** By the buyer, with the unit in hand. */
  receive: [3, { order: orderId }],
});
export type Purpose = ValueOf<typeof purposeSchema>;

/** The question: to the answer of a chip, and to what verifiers say of it. */
export const questionFields = {
  seal: sealId,
  height: Height.schema,
  salt: binary(16),
  purpose: purposeSchema,
} as const;
export type Question = ValueOf<ReturnType<typeof tuple<typeof questionFields>>>;

const asked = tuple({ ...questionFields, block: digestSchema, by: acct });

/** What the chip signs: m of 2b §10. */
export function challengeOf(
  { hasher, chainId }: Pick<Chain, "hasher" | "chainId">,
  question: ValueOf<typeof asked>,
): Digest {
  const domain = { type: "seal-proof", chainId, epoch: Epoch.of(0) };
  return withEncoded(asked, question, (fields) => domainDigest(hasher, domain, fields));
}

/** The challenge of a question that is fresh still; else CHALLENGE_EXPIRED. */
export function freshChallenge(
  ctx: Context,
  { seal, height, salt, purpose }: Question,
  by: Id<"acct">,
): Digest {
  const block = ctx.get(blocks, height);
  const isFresh = block !== undefined && subtractNanos(ctx.now, block.time) <= ctx.parameter("proofAge");
  if (!isFresh) return refuse("CHALLENGE_EXPIRED");
  return challengeOf(ctx.chain, { seal, height, salt, purpose, block: block.hash, by });
}

export const PROOF_CODES: readonly RefusalCode[] = ["CHALLENGE_EXPIRED", "COUNTER_STALE", "NOT_RECEIVED"];
export const PROOF_EVENTS = [proven, activated, tampered, doubted, ...PROGRESS_EVENTS] as const;

/** A seal on a unit, whose chip may be asked: it isn't in doubt, broken, suspended or gone. */
type LiveSeal = Seal & { readonly unit: Id<"unit"> };

function isLive(seal: Seal): seal is LiveSeal {
  return seal.unit !== undefined && (seal.status === "BOUND" || seal.status === "ACTIVE");
}

export function needLiveSeal(ctx: Context, id: Id<"seal">): LiveSeal {
  const seal = ctx.need(seals, id);
  return isLive(seal) ? seal : refuse("WRONG_STATUS", { status: seal.status });
}

/** Every signature begins with a number drawn for it alone, which it shares with its twin (W-24) and no other. */
function needUnused({ signature: last }: Seal, signature: Uint8Array): void {
  const half = SIGNATURE_BYTES / 2;
  if (last === undefined || !equalBytes(last.slice(0, half), signature.slice(0, half))) return;
  refuse(equalBytes(last, signature) ? "ANSWER_USED" : "ANSWER_ALTERED");
}

/** Whether the answer shows that two chips have the key; refused where it may just be old. */
function needNewer(seal: Seal, height: Height, { reading, signature }: Heard): "newer" | "cloned" {
  if (signature !== undefined) needUnused(seal, signature);
  if (reading === undefined) check(height > seal.answeredTo, "CHALLENGE_USED");
  if (reading === undefined || reading.counter > seal.counter) return "newer";
  // Two signatures with one number are two chips', whenever they were made.
  const isSecond = signature !== undefined && reading.counter === seal.counter;
  if (!isSecond && height <= seal.shownAt) refuse("COUNTER_STALE", { counter: seal.counter });
  return "cloned";
}

/** What a true answer comes to. The question was fresh, and the chip or enough verifiers stand for what was heard. */
export function takeProof(ctx: Context, question: Question, by: Id<"acct">, heard: Heard): void {
  const { seal: id, height } = question;
  const seal = needLiveSeal(ctx, id);
  if (needNewer(seal, height, heard) === "cloned") {
    doubt(ctx, id, by, true);
    return;
  }
  const { reading, signature } = heard;
  const { unit } = seal;
  const counter = reading?.counter ?? seal.counter;
  const answeredTo = height > seal.answeredTo ? height : seal.answeredTo;
  const shown = {
    ...seal,
    counter,
    answeredTo,
    shownAt: ctx.height,
    signature,
    lastProof: { at: ctx.now, by },
  };
  if (reading?.tampered === true) {
    ctx.put(seals, id, { ...shown, status: "TAMPERED" });
    extendThread(ctx, tampered, { seal: id, unit, by });
    sealDoubted(ctx, ctx.need(units, unit).order, unit, "TAMPERED");
    return;
  }
  ctx.put(seals, id, shown);
  follow(ctx, question, by);
}

/** The seal is SUSPECT: of a clone, for good; else until an arbiter has looked. Declare events `PROOF_EVENTS`. */
export function doubt(ctx: Context, id: Id<"seal">, by: Id<"acct">, isCloned: boolean): void {
  const seal = ctx.need(seals, id);
  const { unit } = seal;
  if (unit === undefined) return refuse("WRONG_STATUS");
  ctx.put(seals, id, { ...seal, suspendedBy: undefined, status: "SUSPECT" });
  extendThread(ctx, doubted, { seal: id, unit, by, isCloned });
  sealDoubted(ctx, ctx.need(units, unit).order, unit, isCloned ? "CLONED" : "REPORTED");
}

/** What the proof was for. */
function follow(ctx: Context, { seal: id, height, purpose }: Question, by: Id<"acct">): void {
  const seal = needLiveSeal(ctx, id);
  const { unit } = seal;
  if (purpose.kind === "activate") {
    check(seal.status === "BOUND", "WRONG_STATUS");
    needActivator(ctx, seal, by);
    ctx.put(seals, id, { ...seal, status: "ACTIVE" });
    extendThread(ctx, activated, { seal: id, unit, by });
    return;
  }
  check(seal.status === "ACTIVE", "WRONG_STATUS");
  const order = purpose.kind === "receive" ? purpose.order : undefined;
  if (order !== undefined) needReceiver(ctx, unit, order, by);
  if (order !== undefined) ctx.put(seals, id, { ...seal, receivedFor: order });
  extendThread(ctx, proven, { seal: id, unit, by, height, order });
  if (order !== undefined) sealProven(ctx, order);
}

/** Money waits for this proof: it is the buyer's alone, who must have the unit. */
function needReceiver(ctx: Context, id: Id<"unit">, order: Id<"ordr">, by: Id<"acct">): void {
  const unit = ctx.need(units, id);
  const isBuyer = equalBytes(ctx.need(orders, order).terms.buyer, by);
  const isOfOrder = unit.order !== undefined && equalBytes(unit.order, order);
  check(isBuyer && isOfOrder && equalBytes(holdersOf(ctx, unit).custodian, by), "NOT_RECEIVED");
}

/** Why it isn't the answer that was asked for: what else the chip may have been asked is tried, twice at the most. */
function refuseAnswer(ctx: Context, question: Question, answer: Answer): never {
  const { chip, unit } = needLiveSeal(ctx, question.seal);
  const { order } = ctx.need(units, unit);
  const purposes: readonly Purpose[] = [
    { kind: "check" },
    { kind: "activate" },
    ...(order === undefined ? [] : [{ kind: "receive", order } as const]),
  ];
  const isAnother = purposes.some((purpose) => {
    if (purpose.kind === question.purpose.kind) return false;
    const challenge = freshChallenge(ctx, { ...question, purpose }, ctx.acting);
    return listen(ctx, chip, challenge, answer) !== undefined;
  });
  return refuse(isAnother ? "PURPOSE_DIFFERS" : "PROOF_INVALID");
}

export const prove = operation({
  name: "seal.prove",
  number: 902,
  fields: { ...questionFields, answer: answerSchema },
  who: "anyone",
  guard:
    "BOUND or ACTIVE; the block is in the ring and no older than proofAge; signed by the chip for this seal, block, participant and purpose; counter > last, or without one: a newer block than before → proven; to activate: by whom the terms name, else independent of who bound it → ACTIVE; to receive: by the order's buyer with the unit in hand; the chip says that it was opened → TAMPERED; a counter that goes back in answer to a later block, or comes twice → SUSPECT",
  codes: [
    ...PROOF_CODES,
    "CHALLENGE_USED",
    "ANSWER_USED",
    "ANSWER_ALTERED",
    "PROFILE_DIFFERS",
    "PURPOSE_DIFFERS",
    "PROOF_INVALID",
  ],
  events: PROOF_EVENTS,
  by: ["key", "session", "delegation", "machine"],
  objects: (fields) => [fields.seal],
  since: 1,
  hearsChip: true,
  run(ctx, { seal, height, salt, purpose, answer }) {
    const question = { seal, height, salt, purpose };
    const { chip } = needLiveSeal(ctx, seal);
    const by = ctx.acting;
    const challenge = freshChallenge(ctx, question, by);
    const heard = listen(ctx, chip, challenge, answer) ?? refuseAnswer(ctx, question, answer);
    takeProof(ctx, question, by, heard);
  },
});
