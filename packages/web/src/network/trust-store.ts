/** N-157: the browser remembers the newest validator set that it has verified for each chain. */
import {
  fromJson,
  isRejection,
  memoryTrustStore,
  type TrustPoint,
  type TrustStore,
  toJson,
  trustState,
} from "@touchmark/client";

const stores = new Map<string, TrustStore>();

function browserStore(chainId: string): TrustStore {
  const name = `touchmark.trust ${chainId}`;
  // Used if the browser denies storage.
  const fallback = memoryTrustStore();
  return {
    load() {
      try {
        const state = fromJson(trustState, JSON.parse(localStorage.getItem(name) ?? "null"));
        return isRejection(state) ? fallback.load() : state;
      } catch {
        return fallback.load();
      }
    },
    save(state) {
      try {
        localStorage.setItem(name, JSON.stringify(toJson(trustState, state)));
      } catch {
        fallback.save(state);
      }
    },
  };
}

export function withTrustStore(point: TrustPoint): TrustPoint {
  const store = stores.get(point.chainId) ?? browserStore(point.chainId);
  stores.set(point.chainId, store);
  return { ...point, store };
}
