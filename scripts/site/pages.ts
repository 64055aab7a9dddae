/** The pages of the documentation site, and the addresses that their links have there. */
import { existsSync, globSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";

export const ROOT = join(import.meta.dirname, "../..");
export const HOME_PAGE = "docs/README.md";
const PAGE_PATTERNS = [
  "*.md",
  "docs/**/*.md",
  "{packages,examples}/*/README.md",
  "packages/*/spec/README.md",
];
/** The groups are the path, and the fragment with its `#`. A link within a page has an empty path. */
export const RELATIVE_LINK = /(?<=\]\()(?!\w+:)([^)#\s]*)(#[^)\s]*)?(?=\))/g;
const IMAGE = /\.(?:png|svg)$/;

/** Paths from the root of the repository. */
function pagePaths(): readonly string[] {
  return globSync(PAGE_PATTERNS, { cwd: ROOT }).map((it) => it.replaceAll("\\", "/"));
}

export function readPage(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

function titleOf(path: string): string {
  return /^# (.+)/m.exec(readPage(path))?.[1] ?? path;
}

/** GitHub's rule, so that a link to a heading works both there and on the site. */
export function slugOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");
}

function isDirectory(path: string): boolean {
  return statSync(join(ROOT, path)).isDirectory();
}

/** The address of a page, image, directory or source file on the site. */
export function addressOf(path: string): string {
  if (path === "README.md") return "/overview.md";
  const address = `/${path.replace(/^docs\//, "")}`;
  if (isDirectory(path)) return posix.join(address, "index.md");
  if (path.endsWith(".md")) return address.replace(/README\.md$/, "index.md");
  // Browsers download unknown types, and treat `.ts` as video.
  return IMAGE.test(path) ? address : `/source/${path.replaceAll(/(?<=^|\/)\./g, "")}.txt`;
}

/** The page of a directory that has no README. */
function listingOf(directory: string): string {
  const lines = readdirSync(join(ROOT, directory)).map((name) =>
    name.endsWith(".md") ? `- [${titleOf(`${directory}/${name}`)}](${name})` : `- \`${name}\``,
  );
  return `# ${directory}\n\n${lines.join("\n")}\n`;
}

/** The files of the VitePress project: every page, and everything that a page links to. */
export function siteFiles(): ReadonlyMap<string, string | Uint8Array> {
  const files = new Map<string, string | Uint8Array>();
  const addTarget = (path: string): string => {
    const address = addressOf(path);
    if (isDirectory(path)) {
      if (!existsSync(join(ROOT, path, "README.md"))) files.set(address, listingOf(path));
    } else if (!path.endsWith(".md")) files.set(`public${address}`, readFileSync(join(ROOT, path)));
    return address;
  };
  for (const page of pagePaths()) {
    const text = readPage(page).replaceAll(RELATIVE_LINK, (link, path: string, fragment = "") =>
      path === "" ? link : `${addTarget(posix.join(posix.dirname(page), path))}${fragment}`,
    );
    files.set(addressOf(page), text);
  }
  return files;
}
