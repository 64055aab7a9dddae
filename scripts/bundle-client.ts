import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { rolldown } from "rolldown";
import { licencesOf, packagesOf } from "./licences.ts";
import { publicEntries } from "./public-entries.ts";

const ENTRY = "\0touchmark";

/** The entry points of a package that run in browsers, each with its name and its file as a string literal. */
function entriesOf(name: string): readonly (readonly [name: string, file: string])[] {
  return publicEntries(name)
    .filter(({ specifier }) => !specifier.includes("/native"))
    .map(({ specifier, file }) => [basename(specifier), JSON.stringify(file)]);
}

/** The client's names are at the top level. Every other entry point is a namespace, such as `core` or `trade`. */
function entrySource(): string {
  const mains = ["core", "state", "api"].flatMap((name) => entriesOf(name).filter(([it]) => it === name));
  // The importer's namespace has the name of its domain, like those of the other tasks.
  const imports = entriesOf("importer").map(([, file]) => ["imports", file]);
  const namespaces = [...mains, ...entriesOf("tasks"), ...imports, ...entriesOf("agent")];
  return [
    ...entriesOf("client").map(([, file]) => `export * from ${file};`),
    ...namespaces.map(([name, file]) => `export * as ${name} from ${file};`),
  ].join("\n");
}

export interface Bundle {
  readonly code: string;
  readonly bytes: number;
  readonly gzipBytes: number;
  readonly licences: string;
}

/** Bundles the SDK for browsers, as an ES module or as a script that sets the global `touchmark`. */
export async function bundleClient(format: "esm" | "iife"): Promise<Bundle> {
  const build = await rolldown({
    input: ENTRY,
    platform: "browser",
    plugins: [
      {
        name: "entry",
        resolveId: (id) => (id === ENTRY ? id : undefined),
        load: (id) => (id === ENTRY ? entrySource() : undefined),
      },
    ],
    // Treat warnings as errors. An unresolved import, such as a Node module, is only a warning by default.
    onLog: (_, log) => {
      throw new Error(log.message);
    },
  });
  const { output } = await build.generate({ format, name: "touchmark", minify: true, codeSplitting: false });
  await build.close();
  const [{ code, moduleIds }] = output;
  const licences = licencesOf(packagesOf(moduleIds));
  return { code, bytes: Buffer.byteLength(code), gzipBytes: gzipSync(code).length, licences };
}
