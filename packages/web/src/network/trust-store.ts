/** N-157: the browser remembers the newest validator set that it has verified for each chain. */
import { jsonTrustStore, memoryTrustStore, type TrustPoint, type TrustStore } from "@touchmark/client/light";

function browserStore(name: string): TrustStore {
  // All local files share one storage, so a counterfeiter's HTML file could put its own validators there.
  if (!location.protocol.startsWith("http")) return memoryTrustStore();
  return jsonTrustStore({
    name,
    read: () => unlessDenied(() => localStorage.getItem(name) ?? undefined),
    write: (json) => unlessDenied(() => localStorage.setItem(name, json)),
  });
}

/** Pages must work even if the browser denies storage. */
function unlessDenied<T>(access: () => T): T | undefined {
  try {
    return access();
  } catch {
    return undefined;
  }
}

export function withTrustStore(point: TrustPoint, id = point.chainId): TrustPoint {
  return { ...point, store: browserStore(`touchmark.trust ${id}`) };
}
