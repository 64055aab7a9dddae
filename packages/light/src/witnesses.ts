/** N-157, N-163: the nodes of other organisations that confirm validator sets and old state roots. */

import type { Digest, Height } from "@touchmark/core";
import { ApiError, ClientError } from "./errors.ts";
import type { LightSource } from "./set-changes.ts";
import type { Witnesses } from "./trust-point.ts";

/** A witness's unsigned statement about one of its blocks. */
export interface BlockReport {
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly isFinal: boolean;
}

export interface WitnessSource extends LightSource {
  /** Returns up to `count` blocks, from `highest` downwards. A witness without this method confirms no file. */
  blocks?(highest: Height, count: number): Promise<readonly BlockReport[]>;
}

/** Connects to a witness. The signal aborts when its answer is no longer needed. */
export type WitnessConnector = (url: string, signal?: AbortSignal) => WitnessSource;

/** How long the other witnesses have once the result is certain. Their answers can still reveal a conflict. */
const LATE_ANSWERS_MS = 300;

/**
 * Asks all witnesses at once, and returns their answers in the order of the list. A silent witness is left out
 * once so many agree that the rest cannot form a quorum. `countAgreeing` counts the largest group that agrees.
 */
export async function collectAnswers<Answer>(
  witnesses: Witnesses,
  ask: (url: string, signal: AbortSignal) => Promise<Answer>,
  countAgreeing: (answers: readonly Answer[]) => number,
): Promise<readonly Answer[]> {
  const { quorum } = witnesses;
  const urls = distinctWitnesses(witnesses);
  const answers = new Map<string, Answer>();
  const finished = new AbortController();
  const othersAreLate = Promise.withResolvers<void>();
  let timer: ReturnType<typeof setTimeout> | undefined;

  const requests = urls.map(async (url) => {
    answers.set(url, await ask(url, finished.signal));
    const agreeing = countAgreeing([...answers.values()]);
    const isCertain = agreeing >= quorum && urls.length - agreeing < quorum;
    if (isCertain) timer ??= setTimeout(othersAreLate.resolve, LATE_ANSWERS_MS);
  });

  try {
    await Promise.race([Promise.all(requests), othersAreLate.promise]);
    return urls.map((url) => answers.get(url)).filter((it) => it !== undefined);
  } finally {
    clearTimeout(timer);
    finished.abort();
  }
}

/** One address for each host and port, so that another spelling of an address does not count twice. */
export function distinctWitnesses({ urls }: Witnesses): readonly string[] {
  const hosts = urls.map(hostOf);
  return urls.filter((url, index) => hosts.indexOf(hostOf(url)) === index);
}

function hostOf(url: string): string {
  const host = URL.canParse(url) ? new URL(url).host : "";
  return host === "" ? url : host;
}

/** Whether a request failed or its response was rejected, as opposed to an internal error. */
export function isNodeFailure(error: unknown): error is ClientError | ApiError {
  return error instanceof ClientError || error instanceof ApiError;
}
