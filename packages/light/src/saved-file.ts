/** N-163: verifies a saved file whose signers may have retired since. */

import type { FinalityCertificate } from "@touchmark/consensus";
import { bytesToKey, equalBytes, must } from "@touchmark/core";
import { ClientError } from "./errors.ts";
import type { LightOptions } from "./light-client.ts";
import type { TrustPoint, Witnesses } from "./trust-point.ts";
import { type BlockReport, collectAnswers, isNodeFailure, type WitnessSource } from "./witnesses.ts";

/** Bounds the requests to each witness. A passport proof has one root for each block during its export. */
export const FILE_ROOTS_MAX = 512;
/** The roots of one file are close together, so one page usually has them all. */
const BLOCKS_PER_REQUEST = 100;

type ClaimedRoot = Pick<FinalityCertificate, "height" | "stateRoot">;

export interface SavedFile<T> {
  /** Names the file in errors. */
  readonly subject: string;
  /** Every certificate against whose state root `verify` checks an entry. */
  certificates(): readonly ClaimedRoot[];
  /** Verifies the file offline. Throws SIGNERS_RETIRED if a certificate predates the trusted set. */
  verify(trusted: TrustPoint): T | Promise<T>;
}

export interface VerifiedFile<T> {
  readonly contents: T;
  /** The witnesses that confirmed the file. Undefined if its signers are the trusted validators. */
  readonly confirmedBy: readonly string[] | undefined;
}

interface Answer {
  readonly url: string;
  readonly kind: "confirms" | "contradicts" | "abstains";
  readonly reason?: string;
}

/** Contacts the witnesses only if the signers have retired. Throws SIGNERS_RETIRED if too few of them confirm. */
export async function verifySavedFile<T>(
  trusted: TrustPoint,
  file: SavedFile<T>,
  options: LightOptions,
): Promise<VerifiedFile<T>> {
  try {
    return { contents: await file.verify(trusted), confirmedBy: undefined };
  } catch (error) {
    if (!hasCode(error, "SIGNERS_RETIRED")) throw error;
  }

  const { witnesses } = trusted;
  if (witnesses === undefined) {
    throw new ClientError("SIGNERS_RETIRED", file.subject, "this client has no witnesses to confirm it");
  }

  const confirmedBy = await confirmRoots(file, witnesses, options);
  return { contents: await verifyFromFirstSet(trusted, file), confirmedBy };
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof ClientError && error.code === code;
}

/** This trust point has no store, so retired keys cannot renew the client's trust or stop the client. */
async function verifyFromFirstSet<T>(trusted: TrustPoint, file: SavedFile<T>): Promise<T> {
  const { chainId, forks } = trusted;
  const { epoch, validators } = trusted.firstSet ?? trusted;

  try {
    return await file.verify({ chainId, forks, epoch, validators });
  } catch (error) {
    if (hasCode(error, "TRUST_CONFLICT")) {
      const detail = "its certificates contradict each other";
      throw new ClientError("UNPROVEN", file.subject, detail, { cause: error });
    }
    if (!hasCode(error, "SIGNERS_RETIRED")) throw error;

    const detail = `it predates epoch ${epoch}, where this client's trust starts, so verify it against the genesis`;
    throw new ClientError("SIGNERS_RETIRED", file.subject, detail, { cause: error });
  }
}

/** Returns the witnesses that report every root of the file as final. */
async function confirmRoots(
  file: SavedFile<unknown>,
  witnesses: Witnesses,
  options: LightOptions,
): Promise<readonly string[]> {
  const { subject } = file;
  const roots = distinctRoots(file.certificates());
  if (roots.length > FILE_ROOTS_MAX) {
    const detail = `it has ${roots.length} state roots, and witnesses confirm at most ${FILE_ROOTS_MAX}`;
    throw new ClientError("SIGNERS_RETIRED", subject, detail);
  }

  const witnessAt = must(options.witnessAt, "the option witnessAt, because the trust point has witnesses");
  const ask = async (url: string, signal: AbortSignal): Promise<Answer> => {
    try {
      return { url, ...(await compareRoots(witnessAt(url, signal), roots)) };
    } catch (error) {
      if (!isNodeFailure(error)) throw error;
      return { url, kind: "abstains", reason: error.code };
    }
  };
  const confirms = (answer: Answer) => answer.kind === "confirms";
  const answers = await collectAnswers(witnesses, ask, (it) => it.filter(confirms).length);

  const { quorum } = witnesses;
  const confirming = answers.filter(confirms);
  // A quorum can be less than half of the witnesses, so both sides can reach it.
  const isContradicted = answers.filter((it) => it.kind === "contradicts").length >= quorum;
  if (confirming.length >= quorum && !isContradicted) return confirming.map((it) => it.url);

  const counts = `${confirming.length} of ${answers.length} witnesses confirm it, and ${quorum} must`;
  const reasons = answers.filter((it) => it.kind !== "confirms").map((it) => `${it.url}: ${it.reason}`);
  throw new ClientError(
    isContradicted ? "UNPROVEN" : "SIGNERS_RETIRED",
    subject,
    [counts, ...reasons].join("; "),
  );
}

/** Highest first. */
function distinctRoots(claimed: readonly ClaimedRoot[]): readonly ClaimedRoot[] {
  const byContents = new Map(claimed.map((it) => [`${it.height} ${bytesToKey(it.stateRoot)}`, it]));
  return [...byContents.values()].sort((a, b) => b.height - a.height);
}

/** Makes at most one request for each root, and stops at the first root that the witness does not confirm. */
async function compareRoots(
  witness: WitnessSource,
  roots: readonly ClaimedRoot[],
): Promise<Omit<Answer, "url">> {
  const lowest = must(roots.at(-1), "a certificate").height;
  let page: readonly BlockReport[] = [];

  for (const { height, stateRoot } of roots) {
    if (!page.some((it) => it.height === height)) {
      const count = Math.min(BLOCKS_PER_REQUEST, height - lowest + 1);
      page = (await witness.blocks?.(height, count)) ?? [];
    }

    const block = page.find((it) => it.height === height);
    if (block === undefined || !block.isFinal) {
      return { kind: "abstains", reason: `no final block at height ${height}` };
    }
    if (!equalBytes(block.stateRoot, stateRoot)) {
      return { kind: "contradicts", reason: `another state root at height ${height}` };
    }
  }

  return { kind: "confirms" };
}
