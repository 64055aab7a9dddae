import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { build, serve } from "vitepress";
import { ROOT, siteFiles } from "./site/pages.ts";

const HELP = `Usage: pnpm site [DIR]   builds the documentation site (default: into out/site)
       pnpm site --serve builds it, and serves it on this host

To publish the site under a path, set SITE_BASE, such as SITE_BASE=/touchmark/.
For a quick preview, set SITE_PAGES to a regular expression. Only pages whose path matches it are built.
`;

/** VitePress resolves Vue from the pages, so they must be inside the checkout. */
const PROJECT = join(ROOT, "out/site-source");

function writeProject(): void {
  rmSync(PROJECT, { recursive: true, force: true });
  const wanted = new RegExp(process.env["SITE_PAGES"] ?? "");
  for (const [path, content] of siteFiles()) {
    if (path.endsWith(".md") && !wanted.test(path)) continue;
    mkdirSync(dirname(join(PROJECT, path)), { recursive: true });
    writeFileSync(join(PROJECT, path), content);
  }
  // The prebuilt script makes the build much faster than bundling Mermaid does.
  cpSync(new URL(import.meta.resolve("@mermaid-js/tiny")), join(PROJECT, "public/mermaid.js"));
  for (const name of ["index.ts", "style.css"])
    cpSync(join(import.meta.dirname, "site/theme", name), join(PROJECT, ".vitepress/theme", name));
  const config = 'export { config as default } from "../../../scripts/site/config.ts";\n';
  writeFileSync(join(PROJECT, ".vitepress/config.mts"), config);
}

async function main(args: readonly string[]): Promise<void> {
  if (args.includes("--help")) return console.log(HELP);
  const [directory] = args.filter((it) => it !== "--serve");
  writeProject();
  await build(PROJECT);
  // VitePress empties its output directory, and one that the user names may hold other files.
  const output = resolve(directory ?? join(ROOT, "out/site"));
  if (directory === undefined) rmSync(output, { recursive: true, force: true });
  cpSync(join(PROJECT, ".vitepress/dist"), output, { recursive: true });
  console.log(`Output directory: ${output}`);
  if (args.includes("--serve")) await serve({ root: PROJECT });
}

await main(process.argv.slice(2));
