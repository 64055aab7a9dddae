/** Lets one process play the programs of two ledger versions. Worker threads still see the real version. */
import { registerHooks } from "node:module";

const QUERY = "?variable-version";
const VERSION_FILE = "/execution/ledger-version.ts";
const VERSION_SOURCE =
  "export let LEDGER_VERSION = 1; globalThis.setLedgerVersion = (it) => { LEDGER_VERSION = it; };";

/** Imports the tests with its own copy of the packages, because other test files share this process. */
export async function importActivationSuite(): Promise<void> {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      const { parentURL = "" } = context;
      const isCopied = parentURL === import.meta.url || parentURL.endsWith(QUERY);
      return isCopied && /\/packages\/.*\.ts$/.test(found.url) ? { ...found, url: found.url + QUERY } : found;
    },
    load: (url, context, next) =>
      url.endsWith(VERSION_FILE + QUERY)
        ? { format: "module", source: VERSION_SOURCE, shortCircuit: true }
        : next(url, context),
  });
  await import("./activation-suite.ts").finally(() => hooks.deregister());
}
