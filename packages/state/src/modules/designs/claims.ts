/**
 * D-1: claims prevent front-running. A designer publishes a salted digest of the content before registering
 * it. An attacker who sees the registration in the mempool would need its own claim, and would have to wait
 * for that claim to mature.
 */

import {
  addNanos,
  concatBytes,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  type Nanos,
} from "@touchmark/core";
import { type ChainHasher, type Context, chainDigest, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { CLAIM_AGE_MIN, claims, contentDigests, designVersions } from "../../records/designs.ts";
import { acct } from "../../records/identity.ts";
import { closeObject, openObject, requireRole } from "../identity/guards.ts";
import { claimed, claimLapsed } from "./events.ts";

export interface ClaimedContent {
  readonly contentDigest: Digest;
  /** Secret until the content is registered. */
  readonly salt: Digest;
}

/** The digest that a designer submits with `design.claim`. */
export function claimDigest(chain: ChainHasher, designer: Id<"acct">, content: ClaimedContent): Digest {
  return chainDigest(chain, "claim", concatBytes(content.contentDigest, designer, content.salt));
}

export const claimLapses = timer({
  name: "design.claimLapses",
  number: 400,
  fields: { by: acct, claim: digestSchema },
  guard: "Delete a claim that was not used within claimTerm.",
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
  who: "A designer",
  guard:
    "Claim content before registering it, so that nobody can register it first. The claim expires after claimTerm and cannot be submitted twice.",
  events: [claimed],
  since: 1,
  run(ctx, { claim: digest }) {
    const by = ctx.acting;
    requireRole(ctx, by, "designer");
    const key = { by, claim: digest };
    check(ctx.get(claims, key) === undefined, "DUPLICATE");
    openObject(ctx, by);
    const until = addNanos(ctx.now, ctx.parameter("claimTerm"));
    ctx.put(claims, key, { at: ctx.now, until });
    ctx.setTimer(claimLapses, until, key);
    ctx.emit(claimed, { ...key, until });
  },
});

/** Uses up the acting participant's claim and assigns the content to the version. Returns the claim time. */
export function consumeClaim(ctx: Context, version: Id<"vers">, content: ClaimedContent): Nanos {
  const by = ctx.acting;
  const key = { by, claim: claimDigest(ctx.chain, by, content) };
  const { at, until } = ctx.require(claims, key);
  check(ctx.now <= until, "DEADLINE_PASSED");
  check(ctx.now > addNanos(at, CLAIM_AGE_MIN), "CLAIM_TOO_RECENT");
  check(isContentAvailable(ctx, content.contentDigest), "DUPLICATE");
  ctx.put(contentDigests, content.contentDigest, version);
  ctx.remove(claims, key);
  ctx.cancelTimer(claimLapses, until, key);
  closeObject(ctx, by);
  return at;
}

/** Content can be registered again only by the winner of a contest over its version. */
function isContentAvailable(ctx: Context, contentDigest: Digest): boolean {
  const existing = ctx.get(contentDigests, contentDigest);
  if (existing === undefined) return true;
  const { wrongful, authors } = ctx.require(designVersions, existing);
  return wrongful && authors.every((it) => equalBytes(it.payee, ctx.acting));
}
