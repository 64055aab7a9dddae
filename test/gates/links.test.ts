import { execFileSync } from "node:child_process";
import { existsSync, globSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { expect, test } from "vitest";
import { HOME_PAGE, RELATIVE_LINK, ROOT, readPage, slugOf } from "../../scripts/site/pages.ts";
import { linesOf } from "../../scripts/tidy/tree.ts";

const GIT_LIST_ARGS = ["ls-files", "--cached", "--others", "--exclude-standard", "-z"];

/** A fresh clone lacks the files that Git ignores, so a link to one is dead even if this checkout has the file. */
const FILES = execFileSync("git", GIT_LIST_ARGS, { cwd: ROOT, encoding: "utf8" })
  .split("\0")
  .filter((it) => it !== "" && existsSync(join(ROOT, it)));

const PAGES = FILES.filter((it) => it.endsWith(".md"));
const HTML_LINK = /<(?:a href|img src)="(?!\w+:)([^"#]*)(#[^"]*)?"/g;
const LINKS = PAGES.flatMap((page) =>
  [RELATIVE_LINK, HTML_LINK]
    .flatMap((it) => [...readPage(page).matchAll(it)])
    .map(([, path = "", fragment]) => ({
      page,
      target: path === "" ? page : posix.join(posix.dirname(page), path),
      fragment,
    })),
);

function isInClone(path: string): boolean {
  const directory = posix.join(path, "/");
  return FILES.includes(path) || FILES.some((it) => it.startsWith(directory));
}

function fragmentsOf(page: string): readonly string[] {
  return [...readPage(page).matchAll(/^#+ (.+)/gm)].map(([, heading = ""]) => `#${slugOf(heading)}`);
}

test("every relative link in the docs leads to a file or directory of a fresh clone", () => {
  expect(LINKS).not.toEqual([]);
  expect(LINKS.filter((it) => !isInClone(it.target))).toEqual([]);
});

test("every link to a section leads to a heading", () => {
  const broken = LINKS.filter((it) => it.fragment && !fragmentsOf(it.target).includes(it.fragment));
  expect(broken).toEqual([]);
});

test("the home page, and so the site's sidebar, lists every guide and specification", () => {
  const listed = LINKS.filter((it) => it.page === HOME_PAGE).map((it) => it.target);
  const pages = PAGES.filter((it) => /^docs\/(?:start|guide|contributing|spec)\//.test(it));
  expect(pages.filter((it) => !listed.includes(it))).toEqual([]);
});

test("the index of decision records lists every record once", () => {
  const isRecord = (path: string) => /^docs\/adr\/\d/.test(path);
  const listed = LINKS.filter((it) => it.page === "docs/adr/README.md").map((it) => it.target);
  expect(listed.filter(isRecord).toSorted()).toEqual(PAGES.filter(isRecord).toSorted());
});

test("every source path in ARCHITECTURE.md exists", () => {
  const paths = [...readPage("ARCHITECTURE.md").matchAll(/`([\w-]+\/[\w./-]+)`/g)].map(([, it = ""]) => it);
  // `chain` is a directory of a node's data.
  const sources = paths.filter((it) => !it.startsWith("chain/"));
  const exists = (path: string) =>
    [".", "packages", "packages/node/src"].some((it) => existsSync(join(ROOT, it, path)));
  expect(sources).not.toEqual([]);
  expect(sources.filter((it) => !exists(it))).toEqual([]);
});

const PACKAGES = globSync("packages/*/package.json", { cwd: ROOT }).map((it) => dirname(it));

test.each(PACKAGES)("%s has a README with its layout and the first file to read", (directory) => {
  const readme = readPage(`${directory}/README.md`);
  expect(readme).toMatch(/^## Layout$/m);
  expect(readme).toMatch(/^Start with \[`(src\/[\w./-]+)`\]\(\1\)/m);
});

test.each(PACKAGES)("every source path in the README of %s exists", (directory) => {
  const quoted = [...readPage(`${directory}/README.md`).matchAll(/`([\w-]+\/[\w./-]*)`/g)];
  // `out` holds generated files.
  const sources = quoted.map(([, it = ""]) => it).filter((it) => !it.startsWith("out/"));
  const exists = (path: string) => {
    const pattern = path.replace("DOMAIN", "*");
    return globSync([pattern, `${directory}/${pattern}`], { cwd: ROOT }).length > 0;
  };
  expect(sources.filter((it) => !exists(it))).toEqual([]);
});

/** The page promises this accuracy, which lets most edits leave it unchanged. */
const SIZE_ERROR_MAX = 0.25;

test("the sizes in the audit scope, and their total, are close to the real ones", () => {
  const page = readPage("docs/audit-scope.md");
  const numberOf = (text = "") => Number(text.replaceAll(",", ""));
  const rows = [...page.matchAll(/\(\.\.\/([^)]+)\) \| ([\d,]+) \|/g)].map(([, path = "", stated]) => {
    const files = globSync(path.endsWith(".ts") ? path : `${path}/**/*.ts`, { cwd: ROOT });
    const actual = files.reduce((sum, it) => sum + linesOf(readPage(it)).length, 0);
    return { path, stated: numberOf(stated), actual };
  });
  const total = {
    path: "total",
    stated: numberOf(/about ([\d,]+) lines/.exec(page)?.[1]),
    actual: rows.reduce((sum, it) => sum + it.actual, 0),
  };
  expect(rows).not.toEqual([]);
  const stale = [...rows, total].filter((it) => Math.abs(it.stated - it.actual) > SIZE_ERROR_MAX * it.actual);
  expect(stale).toEqual([]);
});
