/** N-538: the state roots that the validators computed above this node's last final height, for its operator. */
import { type FinalityCertificate, finalityCertificate, type PeerKey } from "@touchmark/consensus";
import {
  type Digest,
  decode,
  digestSchema,
  encode,
  equalBytes,
  Height,
  isRejection,
  list,
  optional,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import type { ChainReader } from "../execution/chain-reader.ts";
import { UNDO_HEIGHTS } from "../execution/undo-records.ts";

export const RESULTS_REQUEST = "results";
const TIMEOUT_MS = 2_000;

/** One item for each executed height, from the requested one on. */
const response = list(
  tuple({ stateRoot: digestSchema, finality: optional(finalityCertificate) }),
  0,
  UNDO_HEIGHTS,
);
type Results = ValueOf<typeof response>;

export interface ComparedHeight {
  readonly height: Height;
  /** A validator is missing if it has not responded, or has not executed this height. */
  readonly roots: readonly { readonly key: PeerKey; readonly stateRoot: Digest }[];
  /** The root of a valid certificate of this height, if any validator has one. */
  readonly certifiedRoot: Digest | undefined;
}

export interface PeerResultsOptions {
  readonly ownKey: PeerKey;
  readonly reader: {
    outcome(height: Height): { readonly stateRoot: Digest } | undefined;
    readonly finality: ChainReader["finality"];
  };
  /** The certificate that halted this node. The chain database does not store it. */
  contradictingFinality(): FinalityCertificate | undefined;
  isValid(finality: FinalityCertificate): Promise<boolean>;
  request(peer: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
}

export class PeerResults {
  private readonly options: PeerResultsOptions;

  constructor(options: PeerResultsOptions) {
    this.options = options;
  }

  async serve(body: Uint8Array): Promise<Uint8Array> {
    const from = decode(Height.schema, body);
    if (isRejection(from)) throw new Error("malformed request");

    return encode(response, await this.ownResults(from));
  }

  /** Returns the heights from `from` on that this node or any of the validators has executed. */
  async compare(validators: readonly PeerKey[], from: Height): Promise<readonly ComparedHeight[]> {
    const { ownKey } = this.options;
    const others = validators.filter((it) => !equalBytes(it, ownKey));
    const answers = await Promise.all([
      this.ownResults(from).then((results) => ({ key: ownKey, results })),
      ...others.map(async (key) => ({ key, results: await this.ask(key, from) })),
    ]);

    const compared: ComparedHeight[] = [];
    for (let offset = 0; answers.some((it) => it.results.length > offset); offset++) {
      const height = Height.of(from + offset);
      const found = answers.flatMap(({ key, results }) => {
        const result = results[offset];
        return result === undefined ? [] : [{ key, ...result }];
      });

      const certificates = found.flatMap((it) => (it.finality?.height === height ? it.finality : []));
      const roots = found.map(({ key, stateRoot }) => ({ key, stateRoot }));
      compared.push({ height, roots, certifiedRoot: await this.firstValidRoot(certificates) });
    }
    return compared;
  }

  private async ownResults(from: Height): Promise<Results> {
    const { reader, contradictingFinality } = this.options;
    const contradicting = contradictingFinality();

    const results: Results[number][] = [];
    for (let height = from; results.length < UNDO_HEIGHTS; height = Height.of(height + 1)) {
      const outcome = reader.outcome(height);
      if (outcome === undefined) break;

      const finality = contradicting?.height === height ? contradicting : await reader.finality(height);
      results.push({ stateRoot: outcome.stateRoot, finality });
    }
    return results;
  }

  private async ask(peer: PeerKey, from: Height): Promise<Results> {
    const body = encode(Height.schema, from);
    const bytes = await this.options.request(peer, RESULTS_REQUEST, body, TIMEOUT_MS).catch(() => undefined);

    const results = bytes && decode(response, bytes);
    return results === undefined || isRejection(results) ? [] : results;
  }

  /** A certificate decides which program every operator must run, so a peer's word is not enough. */
  private async firstValidRoot(certificates: readonly FinalityCertificate[]): Promise<Digest | undefined> {
    for (const finality of certificates) if (await this.options.isValid(finality)) return finality.stateRoot;
    return undefined;
  }
}
