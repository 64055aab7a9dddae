import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { download, missingFiles, type Source } from "./test-data/download.ts";

const OPTIONS = {
  check: { type: "boolean" },
  help: { type: "boolean" },
  server: { type: "string", default: "https://raw.githubusercontent.com" },
  sources: { type: "string", default: join(import.meta.dirname, "test-data/sources.json") },
  to: { type: "string", default: join(import.meta.dirname, "../../shared") },
} as const;

const HELP = `Usage: pnpm test-data [flags]

Downloads the third-party data of the conformance tests, such as Wycheproof and GS1's schemas. Each file is
pinned by commit and SHA-256, and has its own licence. Files that are already correct are kept.

  --check          download nothing, and fail if a file is absent or changed
  --server URL     a mirror of ${OPTIONS.server.default}
  --sources FILE   the list of files (default: scripts/test-data/sources.json)
  --to DIR         the destination (default: ../shared, where the tests read the data)
`;

function messageOf(error: unknown): string {
  return error instanceof Error ? messageOf(error.cause ?? error.message) : `${error}`;
}

async function main(args: string[]): Promise<void> {
  const { values: flags } = parseArgs({ args, options: OPTIONS });
  if (flags.help) return console.log(HELP);
  const sources: readonly Source[] = JSON.parse(readFileSync(flags.sources, "utf8"));
  const missing = missingFiles(sources, flags.to, flags.server);
  if (flags.check && missing.length > 0)
    throw new Error(
      `Third-party test files that are absent or changed: ${missing.length}, such as ${missing[0]?.path}.\n` +
        "Run `pnpm test-data` to download them.",
    );
  for (const [at, file] of missing.entries()) {
    console.log(`${at + 1}/${missing.length} ${file.path}`);
    await download(file).catch((error: unknown) => {
      throw new Error(
        `Cannot download ${file.url}: ${messageOf(error)}.\n` +
          `Check the connection and the entry in ${flags.sources}, then run the command again.`,
        { cause: error },
      );
    });
  }
  console.log(`The third-party test data in ${flags.to} is complete.`);
}

await main(process.argv.slice(2).filter((it) => it !== "--")).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
