/** MS-4: asks all nodes, because one can omit a message, and stops waiting for a few silent ones. */

/** How long the last nodes have for each page, once the others have finished. */
const LATE_PAGE_MS = 800;

/** Calls `onPage` after each response. The signal aborts when the result is no longer needed. */
type Ask<Node, T> = (node: Node, signal: AbortSignal, onPage: () => void) => Promise<T>;

/** The number of faults that these nodes tolerate, and at least one, so that no single node can block a read. */
function silentNodesMax(nodeCount: number): number {
  return Math.max(1, Math.floor((nodeCount - 1) / 3));
}

/** Returns the results in the order of the nodes. If every node fails, it throws the first one's error. */
export async function askNodes<Node, T>(nodes: readonly Node[], ask: Ask<Node, T>): Promise<readonly T[]> {
  const results = new Map<Node, T>();
  let pending = nodes.length;

  const finished = new AbortController();
  const othersAreLate = Promise.withResolvers<void>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const restartTimer = () => {
    clearTimeout(timer);
    const hasEnough = results.size > 0 && pending <= silentNodesMax(nodes.length);
    if (hasEnough && !finished.signal.aborted) timer = setTimeout(othersAreLate.resolve, LATE_PAGE_MS);
  };

  const requests = nodes.map(async (node) => {
    try {
      results.set(node, await ask(node, finished.signal, restartTimer));
    } finally {
      pending--;
      restartTimer();
    }
  });
  await Promise.race([Promise.allSettled(requests), othersAreLate.promise]);
  clearTimeout(timer);
  finished.abort();

  // Without a result, every request has been rejected.
  if (results.size === 0) await requests[0];
  return nodes.map((it) => results.get(it)).filter((it) => it !== undefined);
}
