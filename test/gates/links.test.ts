import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "./fixtures.ts";

const RELATIVE_LINK = /\]\((?!\w+:|#)([^)#\s]+)[^)]*\)/g;

test("every relative link in the docs leads to a file", () => {
  const pages = globSync(["*.md", "docs/**/*.md", "{packages,examples}/*/README.md"], { cwd: ROOT });
  const links = pages.flatMap((page) =>
    [...readFileSync(join(ROOT, page), "utf8").matchAll(RELATIVE_LINK)].map(([, target = ""]) => ({
      page,
      target,
    })),
  );
  expect(links).not.toEqual([]);
  expect(links.filter(({ page, target }) => !existsSync(join(ROOT, dirname(page), target)))).toEqual([]);
});
