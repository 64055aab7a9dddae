/** A worker that reads the genesis in its `workerData` as a release of the next ledger version would. */
import { registerHooks } from "node:module";
import { parentPort, workerData } from "node:worker_threads";

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    const source = String(loaded.source).replace("const LEDGER_VERSION =", "$& 1 +");
    return url.endsWith("/ledger-version.ts") ? { ...loaded, source } : loaded;
  },
});
const { CHAIN_DOMAINS, createLedger, initialStateOf } = await import("@touchmark/engine");
const { PORTS } = await import("../support/chain.ts");
// This ledger lacks the test domain, as if it had been removed.
parentPort?.postMessage(initialStateOf(createLedger(CHAIN_DOMAINS), PORTS, workerData));
