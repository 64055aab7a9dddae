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
  type Schema,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import type { ChainReader } from "../execution/chain-reader.ts";
import { UNDO_HEIGHTS } from "../execution/undo-records.ts";

export const RESULTS_REQUEST = "results";
export const LAST_SIGNED_REQUEST = "last-signed";
const TIMEOUT_MS = 2_000;

/** One item for each executed height, from the requested one on. */
const response = list(
  tuple({ stateRoot: digestSchema, finality: optional(finalityCertificate) }),
  0,
  UNDO_HEIGHTS,
);
type Results = ValueOf<typeof response>;

interface LastSigned {
  readonly key: PeerKey;
  /** The highest height for which the validator has signed a FINAL vote. */
  readonly height: Height;
}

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
  /** Undefined until the replica has started. */
  lastSignedHeight(): Height | undefined;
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

  serveLastSigned(): Uint8Array {
    const height = this.options.lastSignedHeight();
    if (height === undefined) throw new Error("this node does not know yet what it has signed");

    return encode(Height.schema, height);
  }

  /** A halted node still executes its queued blocks, so its results do not show how far it has voted. */
  async lastSigned(validators: readonly PeerKey[]): Promise<readonly LastSigned[]> {
    const { ownKey, lastSignedHeight } = this.options;
    const answers = validators.map(async (key) => {
      const height = equalBytes(key, ownKey) ? lastSignedHeight() : await this.askLastSigned(key);
      return height === undefined ? [] : [{ key, height }];
    });
    return (await Promise.all(answers)).flat();
  }

  /** Returns the heights from `from` on that this node or any of the validators has executed. */
  async compare(validators: readonly PeerKey[], from: Height): Promise<readonly ComparedHeight[]> {
    const { ownKey } = this.options;
    const others = validators.filter((it) => !equalBytes(it, ownKey));
    const answers = await Promise.all([
      this.ownResults(from).then((results) => ({ key: ownKey, results })),
      ...others.map(async (key) => ({ key, results: await this.askResults(key, from) })),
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

  private async askResults(peer: PeerKey, from: Height): Promise<Results> {
    return (await this.ask(peer, RESULTS_REQUEST, encode(Height.schema, from), response)) ?? [];
  }

  private askLastSigned(peer: PeerKey): Promise<Height | undefined> {
    return this.ask(peer, LAST_SIGNED_REQUEST, new Uint8Array(), Height.schema);
  }

  /** Undefined if the peer does not respond, does not know the request, or sends a malformed response. */
  private async ask<T>(
    peer: PeerKey,
    name: string,
    body: Uint8Array,
    schema: Schema<T>,
  ): Promise<T | undefined> {
    const bytes = await this.options.request(peer, name, body, TIMEOUT_MS).catch(() => undefined);

    const decoded = bytes && decode(schema, bytes);
    return isRejection(decoded) ? undefined : decoded;
  }

  /** A certificate decides which program every operator must run, so a peer's word is not enough. */
  private async firstValidRoot(certificates: readonly FinalityCertificate[]): Promise<Digest | undefined> {
    for (const finality of certificates) if (await this.options.isValid(finality)) return finality.stateRoot;
    return undefined;
  }
}
