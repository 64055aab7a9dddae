/** Lets one process play the programs of two ledger versions. Worker threads still see the real version. */
import { registerHooks } from "node:module";

const QUERY = "?variable-version";
const VERSION_FILE = "/execution/ledger-version.ts";
const VERSION_SOURCE =
  "export let LEDGER_VERSION = 1; export const setVersion = (it) => { LEDGER_VERSION = it; };";

/** Imports a file with its own copy of the packages, because other test files share this process. */
export async function importWithVariableVersion(file: string): Promise<void> {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      const isCopied = context.parentURL?.endsWith(QUERY) === true && /\/packages\/.*\.ts$/.test(found.url);
      return isCopied ? { ...found, url: found.url + QUERY } : found;
    },
    load: (url, context, next) =>
      url.endsWith(VERSION_FILE + QUERY)
        ? { format: "module", source: VERSION_SOURCE, shortCircuit: true }
        : next(url, context),
  });
  await import(file + QUERY).finally(() => hooks.deregister());
}
