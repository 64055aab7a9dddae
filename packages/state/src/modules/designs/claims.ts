/**
 * D-1: claims. Whoever registers content has first said a digest of it that nobody else can read or use: so what is
 * seen on its way into a block can't be registered by another, who would have to claim it too, and wait.
 */
import {
  addNanos,
  concatBytes,
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  equalBytes,
  type Id,
  type Nanos,
} from "@touchmark/core";
import { type Chain, type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { closeObject, needRole, openObject } from "../identity/guards.ts";
import { acct } from "../identity/records.ts";
import { claimed, claimLapsed } from "./events.ts";
import { CLAIM_AGE, claims, contentDigests, designVersions } from "./records.ts";

const NO_EPOCH = Epoch.of(0);

export interface Claimed {
  readonly contentDigest: Digest;
  /** Nobody else knows it before the content is registered. */
  readonly salt: Digest;
}

/** What `design.claim` says of the content that this participant will register. */
export function claimDigest(
  chain: Pick<Chain, "chainId" | "hasher">,
  designer: Id<"acct">,
  { contentDigest, salt }: Claimed,
): Digest {
  const fields = concatBytes(contentDigest, designer, salt);
  return domainDigest(chain.hasher, { type: "claim", chainId: chain.chainId, epoch: NO_EPOCH }, fields);
}

export const claimLapses = timer({
  name: "design.claimLapses",
  number: 400,
  fields: { by: acct, claim: digestSchema },
  guard: "not used by then → gone",
  codes: [],
  events: [claimLapsed],
  run(ctx, { by, claim: digest }) {
    const key = { by, claim: digest };
    ctx.remove(claims, key);
    closeObject(ctx, by);
    ctx.emit(claimLapsed, key);
  },
});

export const claim = operation({
  name: "design.claim",
  number: 400,
  fields: { claim: digestSchema },
  who: "designer",
  guard: "role designer; not claimed by the same already → held for claimTerm; ⏱ lapses",
  codes: [],
  events: [claimed],
  since: 1,
  run(ctx, { claim: digest }) {
    const by = ctx.acting;
    needRole(ctx, by, "designer");
    const key = { by, claim: digest };
    check(ctx.get(claims, key) === undefined, "DUPLICATE");
    openObject(ctx, by);
    const until = addNanos(ctx.now, ctx.parameter("claimTerm"));
    ctx.put(claims, key, { at: ctx.now, until });
    ctx.setTimer(claimLapses, until, key);
    ctx.emit(claimed, { ...key, until });
  },
});

/** The content is this version's from here on, and the claim is used up. Gives when it was made. */
export function takeContent(ctx: Context, version: Id<"vers">, content: Claimed): Nanos {
  const by = ctx.acting;
  const key = { by, claim: claimDigest(ctx.chain, by, content) };
  const { at, until } = ctx.need(claims, key);
  check(ctx.now <= until, "DEADLINE_PASSED");
  check(ctx.now > addNanos(at, CLAIM_AGE), "CLAIM_TOO_YOUNG");
  check(isFree(ctx, content.contentDigest), "DUPLICATE");
  ctx.put(contentDigests, content.contentDigest, version);
  ctx.remove(claims, key);
  ctx.cancelTimer(claimLapses, until, key);
  closeObject(ctx, by);
  return at;
}

/** Content names one version. Only who got it back from another by a contest may register it anew. */
function isFree(ctx: Context, contentDigest: Digest): boolean {
  const taken = ctx.get(contentDigests, contentDigest);
  if (taken === undefined) return true;
  const { wrongful, authors } = ctx.need(designVersions, taken);
  return wrongful && authors.every((it) => equalBytes(it.payee, ctx.acting));
}
