/**
 * N-164: finds the current nodes among those of a client. A node is current if no other one proves a higher ledger
 * head. A height without a proof counts for nothing.
 */
import { must } from "@touchmark/core";
import { HEAD_KEY, type LightOptions, type LightSource, type TrustPoint } from "@touchmark/light";
import { ClientError, isTrustError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import { systemTimer } from "../http/backoff.ts";
import { LightClient } from "./light-client.ts";

export interface NodeListOptions {
  /** The nodes in order of preference. Clients with the same array share the first client's selector. */
  readonly apis: readonly Api[];
  /** From `trustGenesis`. If the function finds no trust point, every node that responds counts as current. */
  readonly trusted: TrustPoint | (() => Promise<TrustPoint | undefined>);
  readonly light?: LightOptions | undefined;
  /** Compares no nodes. Clients with the same first node then see each other's transactions at once. */
  readonly readsFromFirstNode?: boolean | undefined;
}

/** How long to wait for the first proof, which may need a sign-in or the witnesses. */
const FIRST_PROOF_MS = 5_000;
/** Every node has this long, which allows for a new TLS connection. It must stay under a second. */
const ANY_PROOF_MS = 900;
/** A proof that comes this long after the first one is late. With the next limit, it must stay under a second. */
const OTHER_PROOFS_MS = 600;
const SECOND_PROOF_MS = 300;
/** A read repeats an older comparison in the background, so a busy client does not wait for it. */
const REFRESH_AGE_MS = 1_000;
/** A read waits for a new comparison if the last one is older. */
const COMPARISON_AGE_MS_MAX = 2_000;
/** How long a node that has failed a request comes after the other current nodes. */
const DEMOTION_MS = 60_000;
/** The height of a node that responds while the client can verify nothing. */
const UNKNOWN_HEIGHT = 0;

interface ProvenHeight {
  readonly height: number;
  readonly isLate: boolean;
}

const selectors = new WeakMap<readonly Api[], NodeSelector>();

/** The nodes that may serve reads. */
function candidatesOf({ apis, readsFromFirstNode }: NodeListOptions): readonly Api[] {
  const [first] = apis;
  if (first === undefined) throw new ClientError("ADDRESS_INVALID", "empty node list");
  if (readsFromFirstNode === true) return [first];

  // A node that does not accept the caller's API key would silently leave out private records.
  return first.hasApiKey ? apis.filter((it) => it.hasApiKey) : apis;
}

export class NodeSelector {
  /** The highest height of the last comparison. It falls after a rollback. `LightClient` rejects older state itself. */
  provenHeight = 0;
  private readonly options: NodeListOptions;
  private readonly candidates: readonly Api[];
  /** In order of preference. */
  private current: readonly Api[] = [];
  private comparedAt = Number.NEGATIVE_INFINITY;
  private comparison: Promise<void> | undefined;
  private readonly demotedUntil = new Map<Api, number>();

  private constructor(options: NodeListOptions) {
    this.options = options;
    this.candidates = candidatesOf(options);
  }

  /** A server creates a client for each request, and must not compare its nodes each time. */
  static of(options: NodeListOptions): NodeSelector {
    const selector = selectors.get(options.apis) ?? new NodeSelector(options);
    selectors.set(options.apis, selector);
    return selector;
  }

  /** False if only one node can serve reads. The selector then sends no request. */
  get hasChoice(): boolean {
    return this.candidates.length > 1;
  }

  /** The best node of the last comparison. If no node has responded, it is the first one. */
  get selected(): Api {
    return must(this.ranked()[0], "a node");
  }

  /** Returns all nodes, with the current ones first. If the signal aborts, the order can be out of date. */
  async rank(signal?: AbortSignal): Promise<readonly Api[]> {
    const ageMs = performance.now() - this.comparedAt;
    if (!this.hasChoice || ageMs <= REFRESH_AGE_MS || signal?.aborted === true) return this.ranked();

    this.comparison ??= this.compare().finally(() => {
      this.comparison = undefined;
    });
    if (ageMs > COMPARISON_AGE_MS_MAX) await untilAborted(this.comparison, signal);
    return this.ranked();
  }

  /** Returns the best node. */
  async select(signal?: AbortSignal): Promise<Api> {
    await this.rank(signal);
    return this.selected;
  }

  /** Another current node, if there is one. */
  async alternativeTo(api: Api, signal: AbortSignal): Promise<Api | undefined> {
    const isAlternative = (other: Api) => other !== api && this.current.includes(other);
    // A node that was behind may have caught up.
    if (!this.current.some(isAlternative)) this.expire();

    const ranking = await this.rank(signal);
    return ranking.find(isAlternative);
  }

  /** Prefers the other current nodes to one that has failed a request. */
  demote(api: Api): void {
    this.demotedUntil.set(api, performance.now() + DEMOTION_MS);
    if (this.current.every((it) => this.isDemoted(it))) this.expire();
  }

  private expire(): void {
    this.comparedAt = Number.NEGATIVE_INFINITY;
  }

  private isDemoted(api: Api): boolean {
    return performance.now() < this.demotionEndOf(api);
  }

  private demotionEndOf(api: Api): number {
    return this.demotedUntil.get(api) ?? 0;
  }

  private ranked(): readonly Api[] {
    const { current, options } = this;
    const reliable = current.filter((it) => !this.isDemoted(it));
    const demoted = current
      .filter((it) => !reliable.includes(it))
      .toSorted((a, b) => this.demotionEndOf(a) - this.demotionEndOf(b));
    const others = options.apis.filter((it) => !current.includes(it));
    return [...reliable, ...demoted, ...others];
  }

  /** Never rejects. */
  private async compare(): Promise<void> {
    const heights = await this.proveHeights(this.candidates, FIRST_PROOF_MS);
    const highest = Math.max(UNKNOWN_HEIGHT, ...[...heights.values()].map((it) => it.height));
    const hasHighest = (proven: ProvenHeight | undefined) => proven !== undefined && proven.height >= highest;

    // On a busy chain, the last response has the highest block. A node must not win by delaying its response.
    // A late node has used up its second.
    const needsSecondProof = (proven: ProvenHeight | undefined) =>
      proven?.isLate === false && !hasHighest(proven);
    const behind = this.candidates.filter((it) => needsSecondProof(heights.get(it)));
    const secondHeights = await this.proveHeights(behind, SECOND_PROOF_MS);

    this.current = this.candidates.filter((it) => hasHighest(secondHeights.get(it) ?? heights.get(it)));
    this.provenHeight = highest;
    this.comparedAt = performance.now();
  }

  /** Leaves out the nodes that fail or time out. If all do, the caller's own request reports the reason. */
  private async proveHeights(
    apis: readonly Api[],
    timeoutMs: number,
  ): Promise<ReadonlyMap<Api, ProvenHeight>> {
    const finished = new AbortController();
    const { signal } = finished;
    const heights = new Map<Api, ProvenHeight>();
    let isLate = false;
    const proofs = apis.map(async (api) => {
      const height = await this.proveHeight(api, signal);
      if (!signal.aborted) heights.set(api, { height, isLate });
    });

    const shortestWait = systemTimer.sleep(ANY_PROOF_MS, signal);
    // Only a valid proof starts this timer, so a quick false response cannot exclude the honest nodes.
    const othersAreLate = Promise.any(proofs).then(async () => {
      await systemTimer.sleep(OTHER_PROOFS_MS, signal);
      isLate = true;
      await shortestWait;
    });
    const allAreLate = systemTimer.sleep(timeoutMs, signal);
    await Promise.any([Promise.allSettled(proofs), othersAreLate, allAreLate]);

    finished.abort();
    return heights;
  }

  private async proveHeight(api: Api, signal: AbortSignal): Promise<number> {
    const { trusted, light } = this.options;
    const point = typeof trusted === "function" ? await trusted() : trusted;
    if (point === undefined) {
      await api.status({ signal });
      return UNKNOWN_HEIGHT;
    }

    const source: LightSource = {
      url: api.url,
      proof: (key) => api.proof(key, { signal }),
      setChanges: (from) => api.setChanges(from, { signal }),
    };
    const response = await source.proof(HEAD_KEY);
    try {
      // The head may have any age, because an operator must be able to inspect a chain that has stopped.
      const head = await new LightClient(source, point, light).verifyHead(response);
      return head.header.height;
    } catch (error) {
      if (isTrustError(error)) return UNKNOWN_HEIGHT;
      throw error;
    }
  }
}

async function untilAborted(work: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  const aborted = Promise.withResolvers<void>();
  const onAbort = () => aborted.resolve();
  signal?.addEventListener("abort", onAbort);
  await Promise.race([work, aborted.promise]);
  signal?.removeEventListener("abort", onAbort);
}
