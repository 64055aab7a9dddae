/** The light client of `@touchmark/light`, with witnesses that it reaches over HTTP. */
import { listBlocks } from "@touchmark/api";
import {
  LightClient as BaseLightClient,
  type LightCrypto,
  type LightOptions,
  type LightSource,
  PORTABLE_CRYPTO,
  refreshTrust as refreshTrustWith,
  type TrustPoint,
  type WitnessConnector,
  type WitnessSource,
} from "@touchmark/light";
import { LightApi, withTimeout } from "../http/light-api.ts";

/** For all requests to one witness, so that a slow witness cannot block the client. */
const WITNESS_TIMEOUT_MS = 10_000;

function connectToWitness(url: string, finished?: AbortSignal): WitnessSource {
  const api = new LightApi({ url });
  const signal = withTimeout(finished, WITNESS_TIMEOUT_MS);
  return {
    url,
    proof: (key) => api.proof(key, { signal }),
    setChanges: (from) => api.setChanges(from, { signal }),
    async blocks(highest, count) {
      const page = await api.call(listBlocks, { before: highest + 1, limit: count, signal });
      return page.items;
    },
  };
}

interface CompleteOptions extends Omit<LightOptions, keyof LightCrypto>, LightCrypto {
  readonly witnessAt: WitnessConnector;
}

/** Adds the portable cryptography and witnesses over HTTP, unless the caller has chosen others. */
export function withDefaults(options: LightOptions): CompleteOptions {
  const { hasher = PORTABLE_CRYPTO.hasher, verifier = PORTABLE_CRYPTO.verifier } = options;
  return { ...options, hasher, verifier, witnessAt: options.witnessAt ?? connectToWitness };
}

export class LightClient extends BaseLightClient {
  constructor(source: LightSource, trusted: TrustPoint, options: LightOptions = {}) {
    super(source, trusted, withDefaults(options));
  }
}

/** N-157: call this before verifying a file. The trust point must have a store. */
export function refreshTrust(trusted: TrustPoint, options: LightOptions = {}): Promise<void> {
  return refreshTrustWith(trusted, withDefaults(options));
}
