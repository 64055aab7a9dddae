/**
 * The ledger of the build in the current directory, for the executor thread of `replay-process.ts`.
 *
 * A node's verifier threads check chip signatures ahead of the executor, which only helps if they fall behind.
 * Its share would therefore depend on the host's free cores. A replay has only valid signatures, and skips them.
 */
import { resolve } from "node:path";
import type { NodeLedger, SharedVerifier } from "@touchmark/node";
import { importBundle } from "../../scripts/bundle-cache.ts";

const checks: { readonly SharedVerifier: typeof SharedVerifier } = await importBundle(
  resolve("packages/node/src/verify/shared-checks.ts"),
);
checks.SharedVerifier.prototype.verify = () => true;

const { nodeLedger }: { readonly nodeLedger: NodeLedger } = await importBundle(
  resolve("packages/services/src/ledger/node-ledger.ts"),
);

export const ledger: NodeLedger = Object.assign(nodeLedger, { url: import.meta.url });
