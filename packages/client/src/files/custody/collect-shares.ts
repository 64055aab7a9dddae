/** N-196: obtains a threshold of valid shares through nodes that are not trusted. */
import type { Id } from "@touchmark/core";
import type { EncryptionKeyPair } from "@touchmark/light";
import type { FileCustody, KeyShare } from "@touchmark/state";
import { ApiError, ClientError } from "../../errors.ts";
import type { Api } from "../../http/api.ts";
import { type RetryTimer, systemTimer } from "../../http/backoff.ts";
import { receiveShare, type ShareBinding, type ShareOutcome } from "./shares.ts";

export interface ShareCollection {
  readonly request: Id<"freq">;
  readonly binding: ShareBinding;
  readonly custody: Pick<FileCustody, "threshold" | "shares">;
  readonly recipient: EncryptionKeyPair;
  readonly signal: AbortSignal;
  readonly timer?: RetryTimer;
}

export interface CustodianOutcome {
  readonly custodian: Id<"acct">;
  readonly outcome: ShareOutcome;
}

/** A custodian that is behind does not know the request yet. These pauses give it about 15 seconds. */
const RETRY_PAUSES_MS = [50, 100, 200, 400, 800, 1_600, 4_000, 8_000];
/** Once there are enough shares, responses in transit get this long, so that a wrong one is still reported. */
const GRACE_MS = 1_000;

/** Asks all custodians at once, and returns one outcome for each. Retries go to the nodes in turn. */
export async function collectShares(
  apis: readonly Pick<Api, "shares">[],
  { request, binding, custody, recipient, signal: caller, timer = systemTimer }: ShareCollection,
): Promise<readonly CustodianOutcome[]> {
  const decided = new AbortController();
  const finished = new AbortController();
  const retrySignal = AbortSignal.any([caller, decided.signal]);
  const signal = AbortSignal.any([caller, finished.signal]);
  let valid = 0;
  let unusable = 0;

  async function ask(share: KeyShare): Promise<ShareOutcome> {
    const release = { binding, share, recipient: recipient.publicKey };
    for (let attempt = 0; ; attempt++) {
      const api = apis[attempt % apis.length];
      const response = await api?.shares(request, share.custodian, { signal }).catch(ignoreNodeFailure);
      const outcome = await receiveShare(recipient, release, response?.items ?? []);
      const pauseMs = RETRY_PAUSES_MS[attempt];
      if (outcome.kind !== "missing" || pauseMs === undefined) return outcome;
      await timer.sleep(pauseMs, retrySignal);
      if (retrySignal.aborted) return outcome;
    }
  }

  function count({ kind }: ShareOutcome): void {
    if (kind === "valid") valid++;
    else unusable++;
    const isDecided = valid >= custody.threshold || custody.shares.length - unusable < custody.threshold;
    if (!isDecided || decided.signal.aborted) return;
    decided.abort();
    void timer.sleep(GRACE_MS, signal).then(() => finished.abort());
  }

  try {
    const outcomes = await Promise.all(
      custody.shares.map(async (share) => {
        const outcome = await ask(share);
        count(outcome);
        return { custodian: share.custodian, outcome };
      }),
    );
    if (caller.aborted) throw new ClientError("ABORTED", "collecting key shares");
    return outcomes;
  } finally {
    decided.abort();
    finished.abort();
  }
}

/** Another attempt or another node may succeed, unless the caller must sign in first. */
function ignoreNodeFailure(error: unknown): undefined {
  if (error instanceof ClientError || (error instanceof ApiError && error.status !== 401)) return undefined;
  throw error;
}
