/**
 * Predicts the result of a transaction before it is signed, by running the ledger's own handlers on proven state (ADR
 * 102). A task therefore need not repeat the ledger's rules to report a refusal early.
 *
 * Handlers read state synchronously, and the client has none. So the preview runs them on the entries that it has,
 * notes which others they asked for, fetches those with proofs, and runs them again. A needed key is one that the
 * handlers certainly read. A guess is one that they may read, and is fetched in the same request to save a round trip.
 * If the node denies a request, the cause may be a guess, so only guesses that every account may read remain.
 *
 * The result is "ok", "refused" or "unknown". Only "refused" can stop a step, and the ledger then never sees it. A
 * false refusal would thus block a valid request, while a false "ok" costs only a failed transaction. So a refusal
 * counts only if all of this holds:
 *
 * - The handlers read no entry that had not been fetched.
 * - All the entries that they read are from one height.
 * - A second preview, after a short delay, also refuses.
 *
 * A node can still cause a false refusal, because the absence of a blinded key has no proof (T-19).
 *
 * The result is "unknown" if a needed entry cannot be read, after too many requests, or if `previewOperations` cannot
 * predict it, as for a custom module or a result that depends on the time. "ok" is no guarantee, because the state can
 * change before the transaction executes.
 */

import { EXCERPT_ENTRIES_MAX } from "@touchmark/api";
import { ApiError, ClientError, DEFAULT_VALIDITY, readProvenEntries } from "@touchmark/client";
import { certificateVerifier, HEAD_KEY, PORTABLE_CRYPTO } from "@touchmark/client/light";
import { bytesToKey, type Id, isRegistrableKey } from "@touchmark/core";
import {
  distinctIds,
  enabledDomains,
  keys,
  manufacturingLedger,
  numberOfKey,
  type Op,
  type Preview,
  type PreviewRequest,
  participants,
  pauses,
  previewOperations,
  registry,
  SINGLETON_KEY,
  storeKey,
  versions,
  withdrawn,
} from "@touchmark/state";
import { ignoreForbidden } from "./ledger-reads.ts";
import type { StepContext } from "./step-context.ts";

export interface PreviewOptions extends Pick<PreviewRequest, "sender" | "for"> {
  /** The acting participant, if it is known. */
  readonly account?: Id<"acct"> | undefined;
  /** Store keys that the handlers are likely to read. They only save requests. */
  readonly likelyKeys?: readonly Uint8Array[];
}

export interface ProvenEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  readonly height: number;
}

/** Reads entries in one request. Undefined if the caller may not read one of them. */
export type ReadEntries = (keys: readonly Uint8Array[]) => Promise<readonly ProvenEntry[] | undefined>;

const REQUESTS_MAX = 16;
/** A timer that is due, or a transaction that another node has executed, can still change a refusal. */
const RECHECK_DELAY_MS = 300;

/** Predicts the result of the operations. The result is "unknown" whenever a refusal is in doubt. */
export async function preview(
  client: StepContext,
  ops: readonly Op[],
  { sender, for: actor, account, likelyKeys = [] }: PreviewOptions,
): Promise<Preview> {
  const crypto = client.options.crypto ?? PORTABLE_CRYPTO;
  const chain = {
    ...client.light.chain,
    verifier: crypto.verifier,
    isRegistrableKey,
    certificates: certificateVerifier(crypto),
  };
  const request = { ledger: manufacturingLedger, chain, sender, for: actor, ops, validFor: DEFAULT_VALIDITY };
  const attempt = (guesses: readonly Uint8Array[]) =>
    previewByReading((it) => readProven(client, it), { ...request, now: client.now() }, guesses);
  try {
    const first = await attempt([...(account ? [storeKey(participants, account)] : []), ...likelyKeys]);
    if (first.result.kind !== "refused") return first.result;
    await client.sleep(RECHECK_DELAY_MS);
    return (await attempt(first.used)).result;
  } catch (error) {
    client.checkAborted();
    if (!(error instanceof ApiError || error instanceof ClientError)) throw error;
    return { kind: "unknown", reason: `a read failed with ${error.code}` };
  }
}

function readProven(client: StepContext, wanted: readonly Uint8Array[]) {
  return readProvenEntries(client, wanted).catch(ignoreForbidden);
}

/**
 * Runs the handlers, reads the entries that they missed, and repeats. A missing entry counts as absent, so only
 * the first one of a run is certainly needed. The others are guesses, which share its request.
 */
export async function previewByReading(
  read: ReadEntries,
  request: PreviewRequest,
  likelyKeys: readonly Uint8Array[],
): Promise<{ readonly result: Preview; readonly used: readonly Uint8Array[] }> {
  const entries = new Map<string, ProvenEntry>();
  let needed: readonly Uint8Array[] = [HEAD_KEY, storeKey(versions, SINGLETON_KEY)];
  let guesses = [...usualKeys(request), ...likelyKeys];
  let wasDenied = false;

  for (let requests = 0; requests < REQUESTS_MAX && needed.length <= EXCERPT_ENTRIES_MAX; requests++) {
    const batch = distinctIds([...needed, ...(wasDenied ? guesses.filter(isOpenToAll) : guesses)]);
    const proven = await read(batch.slice(0, EXCERPT_ENTRIES_MAX));
    if (proven === undefined) {
      if (wasDenied || batch.length === needed.length) {
        return {
          result: { kind: "unknown", reason: "the rules need a record that you may not read" },
          used: [],
        };
      }
      wasDenied = true;
      continue;
    }

    for (const entry of proven) entries.set(bytesToKey(entry.key), entry);
    const { result, used } = runOn(entries, request);
    const missing = used.filter((it) => !entries.has(bytesToKey(it)));
    const heights = new Set(used.map((it) => entries.get(bytesToKey(it))?.height));
    if (missing.length === 0 && (result.kind === "ok" || heights.size <= 1)) return { result, used };

    // Entries from different heights can contradict each other, so a refusal needs all of them from one height.
    needed = missing.length === 0 ? used : missing.slice(0, 1);
    guesses = missing;
  }

  return { result: { kind: "unknown", reason: "the rules need too many records" }, used: [] };
}

function runOn(entries: ReadonlyMap<string, ProvenEntry>, request: PreviewRequest) {
  const used: Uint8Array[] = [];
  const get = (key: Uint8Array) => {
    used.push(key);
    return entries.get(bytesToKey(key))?.value;
  };
  const result = previewOperations({ get }, request);
  return { result, used: distinctIds(used) };
}

function usualKeys({ sender, ops }: PreviewRequest): readonly Uint8Array[] {
  const needsDomain = ops.some((it) => registry.neededDomains.has(it.kind));
  return [
    storeKey(keys, sender),
    storeKey(withdrawn, SINGLETON_KEY),
    storeKey(pauses, "business"),
    ...(needsDomain ? [storeKey(enabledDomains, SINGLETON_KEY)] : []),
  ];
}

/** Whether every account may read the entry, whatever it holds. */
function isOpenToAll(key: Uint8Array): boolean {
  const visibility = manufacturingLedger.keyspaces.find((it) => it.number === numberOfKey(key))?.visibility;
  if (typeof visibility === "object") return visibility.shared?.when.label === "";
  return visibility === "public" || visibility === "label";
}
