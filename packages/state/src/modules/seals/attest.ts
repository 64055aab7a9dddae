/**
 * SE-5: chips that share a secret with their verifiers instead of having a key. Each verifier says what the chip showed in
 * answer to the same question; when enough have said the same, it counts as if the chip had signed it.
 */
import { addNanos, boolean, type Digest, digestSchema, equalBytes, type Id, integer } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { closeObject, needRole, openObject } from "../identity/guards.ts";
import { acct } from "../identity/records.ts";
import { countedDigest } from "./chip.ts";
import {
  freshChallenge,
  needLiveSeal,
  PROOF_CODES,
  PROOF_EVENTS,
  questionFields,
  takeProof,
} from "./proofs.ts";
import { attestations, sealId } from "./records.ts";

interface Statement {
  readonly seal: Id<"seal">;
  readonly statement: Digest;
}

export const attestationEnds = timer({
  name: "seal.attestationEnds",
  number: 900,
  fields: { seal: sealId, statement: digestSchema },
  guard: "too few verifiers said it → gone",
  codes: [],
  events: [],
  run(ctx, said) {
    forget(ctx, said);
  },
});

function forget(ctx: Context, said: Statement): void {
  const { verifiers, until } = ctx.need(attestations, said);
  ctx.cancelTimer(attestationEnds, until, said);
  ctx.remove(attestations, said);
  const [first] = verifiers;
  if (first !== undefined) closeObject(ctx, first);
}

/** One more has said it. Gives how many that are. */
function count(ctx: Context, said: Statement): number {
  const before = ctx.get(attestations, said);
  const verifier = ctx.acting;
  if (before !== undefined) {
    check(!before.verifiers.some((it) => equalBytes(it, verifier)), "DUPLICATE");
    ctx.put(attestations, said, { ...before, verifiers: [...before.verifiers, verifier] });
    return before.verifiers.length + 1;
  }
  // What was asked then is answered by then, or never.
  const until = addNanos(ctx.now, ctx.parameter("proofAge"));
  openObject(ctx, verifier);
  ctx.put(attestations, said, { verifiers: [verifier], until });
  ctx.setTimer(attestationEnds, until, said);
  return 1;
}

export const attest = operation({
  name: "seal.attest",
  number: 903,
  fields: {
    ...questionFields,
    by: acct,
    counter: integer(0, Number.MAX_SAFE_INTEGER),
    tampered: boolean,
  },
  who: "a verifier of the seal",
  guard:
    "an attested chip; role sealVerifier; the question as for `seal.prove`, asked by `by`; not said yet by this one → counted; with enough that say the same: as if the chip had signed it; ⏱proofAge",
  codes: [...PROOF_CODES, "PROFILE_DIFFERS"],
  events: PROOF_EVENTS,
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal, height, salt, purpose, by, counter, tampered }) {
    const question = { seal, height, salt, purpose };
    const { chip } = needLiveSeal(ctx, seal);
    check(chip.kind === "attested", "PROFILE_DIFFERS");
    const isTheirs = chip.verifiers.some((it) => equalBytes(it, ctx.acting));
    check(isTheirs, "NOT_YOURS");
    needRole(ctx, ctx.acting, "sealVerifier");
    const challenge = freshChallenge(ctx, question, by);
    const reading = { counter, tampered };
    const said = { seal, statement: countedDigest(ctx.chain, challenge, reading) };
    if (count(ctx, said) < chip.threshold) return;
    forget(ctx, said);
    takeProof(ctx, question, by, { reading, signature: undefined });
  },
});
