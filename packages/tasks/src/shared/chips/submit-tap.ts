/** N-613: sends a tap to its verifier, and proves from the ledger that the attestation answers this request. */

import {
  InputError,
  isOpOf,
  newTapSalt,
  type RetryTimer,
  requestAttestation,
  systemTimer,
  type TapRequest,
} from "@touchmark/client";
import { type ChipChallenge, type LightClient, readThread, type ThreadSource } from "@touchmark/client/light";
import { equalBytes, type Id, isRejection, portableHasher, type Txid } from "@touchmark/core";
import {
  challengeHandle,
  decodeTransaction,
  envelopeSchema,
  publicSeals,
  publicUnits,
  registry,
} from "@touchmark/state";

export interface TapLedger {
  readonly api: ThreadSource;
  readonly light: Pick<LightClient, "chain" | "read">;
  readonly timer?: RetryTimer;
}

export type TapOutcome =
  | { readonly kind: "attested"; readonly height: number }
  | { readonly kind: "replayed" }
  | { readonly kind: "wrongStatus" };

/** The caller's node can be a few blocks behind the verifier's. */
const THREAD_READS_MAX = 10;
const THREAD_READ_PAUSE_MS = 500;

/**
 * Decodes a transaction, and returns its id. Undefined unless its only operation attests this request for this seal.
 */
function txidOfAttestation(bytes: Uint8Array, seal: Id<"seal">, request: TapRequest): Txid | undefined {
  const transaction = decodeTransaction(envelopeSchema(registry), portableHasher, bytes);
  if (isRejection(transaction)) return undefined;
  // A second operation could cause the event, while the attestation itself stays below the threshold.
  const [op, ...others] = transaction.ops;
  if (!isOpOf("seal.attest", op) || others.length > 0) return undefined;
  const isOwn = equalBytes(op.seal, seal) && equalBytes(op.salt, request.salt);
  return isOwn && op.purpose.kind === request.purpose.kind ? transaction.txid : undefined;
}

/** An attestation adds an event to the digital thread only if it succeeds and reaches the threshold. */
async function heightOfEvent({ api, light, timer = systemTimer }: TapLedger, seal: Id<"seal">, txid: Txid) {
  const unit = (await light.read(publicSeals, seal)).value?.unit;
  for (let reads = 0; unit !== undefined && reads < THREAD_READS_MAX; reads++) {
    if (reads > 0) await timer.sleep(THREAD_READ_PAUSE_MS, new AbortController().signal);
    const { value: record } = await light.read(publicUnits, unit);
    const event =
      record?.passport === "restricted"
        ? [record.lastChallenge].find((it) => it && equalBytes(it.handle, challengeHandle(light.chain, txid)))
        : (await readThread(api, light, unit)).items.find((it) => equalBytes(it.cause, txid));
    if (event !== undefined) return event.height;
  }
  return undefined;
}

/** Only the outcome `attested` is proven. The others are the verifier's word, and never favour the item. */
export async function submitTap(
  ledger: TapLedger,
  seal: Id<"seal">,
  request: TapRequest,
): Promise<TapOutcome> {
  const response = await requestAttestation(request);
  if (response.kind !== "attested") return response;
  const txid = txidOfAttestation(response.transaction, seal, request);
  const height = txid && (await heightOfEvent(ledger, seal, txid));
  if (height !== undefined) return { kind: "attested", height };
  throw new InputError(
    "the verifier reported an attestation of this tap, but the ledger does not show it",
    "Tap the tag again. If this happens again, do not accept the item as genuine.",
    "TAP_UNPROVEN",
  );
}

/**
 * Uses up a tap to check that the tag is present. It needs no key. Pass the result to `verifyAuthenticity` or
 * `readPassport`. Undefined if the seal is not active, which those functions report themselves.
 */
export async function checkTap(
  ledger: TapLedger,
  seal: Id<"seal">,
  url: string,
): Promise<ChipChallenge | undefined> {
  const request = { url, salt: newTapSalt(), purpose: { kind: "check" }, requester: undefined } as const;
  const outcome = await submitTap(ledger, seal, request);
  if (outcome.kind === "attested") return { kind: "executed", height: outcome.height, isTap: true };
  return outcome.kind === "replayed" ? outcome : undefined;
}
