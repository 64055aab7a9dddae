import {
  addNanos,
  DAY,
  type Digest,
  Duration,
  Epoch,
  Height,
  type Id,
  must,
  Nanos,
  SECOND,
  Seq,
  toTxid,
  View,
} from "@touchmark/core";
import {
  type Action,
  batchDigest,
  type DoubleVote,
  laterSecretDigest,
  type Proposal,
  possessionDigest,
  proposals,
  type Receipt,
  readValidatorSet,
  type SignedBatch,
  validators,
  versionsOf,
  voteDigest,
} from "@touchmark/engine";
import { endorsementDigest } from "../../support/certificates.ts";
import { codeOf, type TestChain } from "../../support/chain.ts";
import { genesisBodyOf, LATER_SECRETS } from "../../support/genesis.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";

/** The genesis validators, in the order in which tests have them vote. */
const VOTERS = ["Reg", "Reg2", "Cert", "Cert2"] as const;

/** TestChain options for a genesis with only these validators. */
export function validatedBy(...names: readonly string[]) {
  const all = genesisBodyOf().validators;
  const keys = new Set(names.map((it) => Buffer.from(keyOf(it)).toString("hex")));
  return {
    genesis: { validators: all.filter((it) => keys.has(Buffer.from(it.participant).toString("hex"))) },
  };
}

export function validatorKey(name: string): Uint8Array {
  return keyOf(`validator of ${name}`);
}

export function open(
  ledger: TestChain,
  by: string,
  action: Action,
  closesAt = addNanos(ledger.now, DAY),
): Receipt {
  return ledger.send(by, { kind: "proposal.open", action, closesAt });
}

/** The id of the proposal opened in this receipt. */
export function openedBy(receipt: Receipt): Id<"prop"> {
  const event = must(
    receipt.events.find((it) => it.kind === "proposal.opened"),
    `a proposal.opened event (result: ${codeOf(receipt)})`,
  );
  return event["proposal"] as Id<"prop">;
}

export function vote(ledger: TestChain, by: string, proposal: Id<"prop">, approves = true): Receipt {
  return ledger.send(by, { kind: "proposal.vote", proposal, approves });
}

export function proposalOf(ledger: TestChain, id: Id<"prop">): Proposal {
  return must(ledger.view.get(proposals, id), "the proposal");
}

export function statusOf(ledger: TestChain, id: Id<"prop">): Proposal["status"] {
  return proposalOf(ledger, id).status;
}

/** The first voter opens a proposal and the others approve in turn until it passes. */
export function pass(ledger: TestChain, action: Action, voters: readonly string[] = VOTERS): Id<"prop"> {
  const [first = "Reg", ...others] = voters;
  const id = openedBy(open(ledger, first, action));
  for (const by of others) if (statusOf(ledger, id) === "OPEN") vote(ledger, by, id);
  return id;
}

/** Passes a proposal and waits for its delay. Returns its status, or the refusal code if it failed. */
export function enact(ledger: TestChain, action: Action, voters: readonly string[] = VOTERS): string {
  const id = pass(ledger, action, voters);
  const { executesAt } = proposalOf(ledger, id);
  if (executesAt === undefined) return statusOf(ledger, id);
  const { receipts } = ledger.wait(executesAt > ledger.now ? executesAt - ledger.now : 0n);
  const failed = receipts.flatMap((it) => it.events).find((it) => it.kind === "proposal.failed");
  return failed === undefined ? statusOf(ledger, id) : String(failed["code"]);
}

/** A `validator.add` action with a valid proof of possession. */
export function addValidatorAction(ledger: TestChain, participant: string, key: string): Action {
  const id = ledger.id(participant);
  return { kind: "validator.add", participant: id, key: keyOf(key), proof: proofOf(ledger, key, id) };
}

export function proofOf(ledger: TestChain, key: string, participant: Id<"acct">): Uint8Array {
  return signerOf(key).sign(possessionDigest(ledger.chain, "validator", keyOf(key), participant));
}

export function rotate(ledger: TestChain, by: string, newKey: string, key = validatorKey(by)): Receipt {
  const proof = proofOf(ledger, newKey, ledger.id(by));
  return ledger.send(by, { kind: "validator.rotate", key, newKey: keyOf(newKey), proof });
}

export function ready(ledger: TestChain, by: string, key: string): Receipt {
  return ledger.send(by, { kind: "validator.ready", key: keyOf(key) });
}

export function recordOf(ledger: TestChain, key: Uint8Array) {
  return ledger.view.get(validators, key);
}

export function currentSet(ledger: TestChain): readonly Uint8Array[] {
  return readValidatorSet(ledger.view).current;
}

/** How long a joining validator must run before it can declare itself ready. */
export const READY_AFTER = Duration.of(300n * SECOND);

export function signedBatch(
  ledger: TestChain,
  signer: string,
  changes: Partial<Omit<SignedBatch, "signature">> = {},
): SignedBatch {
  const body = {
    epoch: Epoch.of(0),
    lane: keyOf(signer),
    seq: Seq.of(7),
    prev: digestOf("before"),
    head: ledger.now,
    sightings: [],
    ...changes,
  };
  const unsigned = { ...body, signature: new Uint8Array(64) };
  return { ...body, signature: signerOf(signer).sign(batchDigest(ledger.chain, unsigned)) };
}

/** `count` sightings with timestamps starting at `first`, `step` nanoseconds apart. */
export function sightings(count: number, first: bigint, step = 1n): SignedBatch["sightings"] {
  return Array.from({ length: count }, (_, i) => ({
    txid: toTxid(digestOf(`sighted ${i}`)),
    timestamp: Nanos.of(first + BigInt(i) * step),
  }));
}

export function doubleVote(
  ledger: TestChain,
  signer: string,
  changes: Partial<Pick<DoubleVote, "phase" | "epoch" | "view" | "height">> = {},
): DoubleVote {
  const position = {
    phase: "prepare",
    epoch: Epoch.of(0),
    view: View.of(1),
    height: Height.of(12),
    ...changes,
  } as const;
  const signVote = (digest: Digest) => ({
    digest,
    signature: signerOf(signer).sign(voteDigest(ledger.chain, position, digest)),
  });
  return {
    key: keyOf(signer),
    ...position,
    first: signVote(digestOf("one cut")),
    second: signVote(digestOf("another")),
  };
}

/** K-1: the operation with which the validator key named `by` registers a recovery key. */
export function recoveryKeyOp(ledger: TestChain, by: string, recoveryKey: Uint8Array) {
  const endorsement = signerOf(by).sign(endorsementDigest(ledger.chain.chainId, recoveryKey));
  return { kind: "validator.setRecoveryKey", recoveryKey, endorsement } as const;
}

export function nextSecretOp(ledger: TestChain, index: number) {
  const digest = laterSecretDigest(ledger.chain, must(LATER_SECRETS[index], "a later secret"));
  return { kind: "validator.setNextSecret", digest } as const;
}

export const NEXT_RULES = digestOf("the rules of the next version");

export function activation(
  ledger: TestChain,
  notice: bigint,
  { version = versionsOf(ledger.view).active + 1, waivesDelay = false, digest = NEXT_RULES } = {},
) {
  return {
    kind: "version.activate",
    version,
    time: Nanos.of(ledger.now + notice),
    waivesDelay,
    digest,
  } as const;
}

export function declareReady(
  ledger: TestChain,
  by: string,
  { version = versionsOf(ledger.view).active + 1, isReady = true, digest = NEXT_RULES } = {},
): Receipt {
  const upgrade = { kind: "ledger", version } as const;
  return ledger.send(`validator of ${by}`, { kind: "validator.setUpgradeReady", upgrade, isReady, digest });
}
