/** The consensus and simulator packages carry their own documentation, so that it works without the repository. */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { ROOT } from "./checkout.ts";

const FILES = [
  "packages/{consensus,simulator}/README.md",
  "packages/consensus/spec/*.{md,qnt}",
  "docs/{fair-order,glossary}.md",
  "docs/images/cost-and-gain.svg",
  "docs/start/researcher.md",
  "docs/guide/{capacity,forking-consensus,scenarios}.md",
  "docs/spec/chain/{agreement,lanes,mempool,order,recovery}.md",
  "examples/consensus-fork/{README.md,src/*.ts}",
];
const RELATIVE_LINK = /\[([^\]]+)\]\(([\w./-]+)(#[\w-]+)?\)/g;

/** Call this after the package's code is in `directory`. A link to a file that is not there becomes plain text. */
export function copyResearchFiles(name: string, directory: string): void {
  const files = globSync([...FILES, `packages/${name}/{scenarios/**/*.scenario,experiments/*.json}`], {
    cwd: ROOT,
  });
  const placeOf = (file: string) => join(directory, file.replace(`packages/${name}/`, ""));
  const targetOf = (file: string) =>
    files.includes(file) ? placeOf(file) : [placeOf(file).replace(/\.ts$/, ".d.ts")].find(existsSync);
  for (const file of files) {
    const [text, place] = [readFileSync(join(ROOT, file), "utf8"), placeOf(file)];
    const relink = (_link: string, label: string, path: string, anchor = "") => {
      const target = targetOf(join(dirname(file), path));
      return target === undefined ? label : `[${label}](${relative(dirname(place), target)}${anchor})`;
    };
    mkdirSync(dirname(place), { recursive: true });
    writeFileSync(place, file.endsWith(".md") ? text.replaceAll(RELATIVE_LINK, relink) : text);
  }
}
