/** The light client of `@touchmark/light`, with witnesses that it reaches over HTTP. */
import {
  LightClient as BaseLightClient,
  type LightOptions,
  type LightSource,
  refreshTrust as refreshTrustWith,
  type TrustPoint,
} from "@touchmark/light";
import { LightApi } from "../http/light-api.ts";

/** For all requests to one witness, so that a slow witness cannot block the client. */
const WITNESS_TIMEOUT_MS = 10_000;

function connectToWitness(url: string): LightSource {
  const api = new LightApi({ url });
  const signal = AbortSignal.timeout(WITNESS_TIMEOUT_MS);
  return {
    url,
    proof: (key) => api.proof(key, { signal }),
    setChanges: (from) => api.setChanges(from, { signal }),
  };
}

function withHttpWitnesses(options: LightOptions): LightOptions {
  return { ...options, witnessAt: options.witnessAt ?? connectToWitness };
}

export class LightClient extends BaseLightClient {
  constructor(source: LightSource, trusted: TrustPoint, options: LightOptions = {}) {
    super(source, trusted, withHttpWitnesses(options));
  }
}

/** N-157: call this before verifying a file. The trust point must have a store. */
export function refreshTrust(trusted: TrustPoint, options: LightOptions = {}): Promise<void> {
  return refreshTrustWith(trusted, withHttpWitnesses(options));
}
