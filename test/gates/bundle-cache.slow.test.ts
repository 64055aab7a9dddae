/** The checkout here has a fake bundler, which copies one source file. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { currentBundles } from "../../scripts/bundle-cache.ts";

const SOURCE = "packages/node/src/app/main.ts";
/** If the file `rival` names a directory, another build finishes there first. */
const BUNDLER = `
  const { cpSync, existsSync, readFileSync, writeFileSync } = require("node:fs");
  const [directory, rival] = [process.argv[2], __dirname + "/../rival"];
  const source = readFileSync(__dirname + "/../${SOURCE}", "utf8");
  writeFileSync(directory + "/bundle", source);
  if (source === "bad") throw new Error("unexpected token");
  if (existsSync(rival)) cpSync(directory, readFileSync(rival, "utf8"), { recursive: true });
`;

function checkout() {
  const root = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  write("scripts/bundle-checkout.ts", BUNDLER);
  write(SOURCE, "one");
  return { root, write };
}

const bundleIn = (directory: string) => readFileSync(join(directory, "bundle"), "utf8");

test("an edit that keeps the size and modification time gets new bundles, and the old ones stay", () => {
  const { root, write } = checkout();
  const first = currentBundles(root);
  expect(currentBundles(root)).toBe(first);
  const { atime, mtime } = statSync(join(root, SOURCE));
  write(SOURCE, "two");
  utimesSync(join(root, SOURCE), atime, mtime);
  expect([bundleIn(currentBundles(root)), bundleIn(first)]).toEqual(["two", "one"]);
});

test("a failed build reports the bundler's error and leaves nothing to run", () => {
  const { root, write } = checkout();
  write(SOURCE, "bad");
  expect(() => currentBundles(root)).toThrow("unexpected token");
  expect(readdirSync(join(root, "node_modules/.cache/bundles"))).toEqual([]);
});

test("a start succeeds if a concurrent build finishes first", () => {
  const { root, write } = checkout();
  const directory = currentBundles(root);
  rmSync(directory, { recursive: true });
  write("rival", directory);
  expect(bundleIn(currentBundles(root))).toBe("one");
  expect(readdirSync(dirname(directory))).toHaveLength(1);
});

test("old bundles are removed unless a running process uses them", () => {
  const { root, write } = checkout();
  const used = currentBundles(root);
  write(SOURCE, "two");
  const unused = currentBundles(root);
  rmSync(join(unused, `pid-${process.pid}`));
  for (const directory of [used, unused]) utimesSync(directory, 0, 0);
  write(SOURCE, "three");
  currentBundles(root);
  expect(used).toSatisfy(existsSync);
  expect(unused).not.toSatisfy(existsSync);
});
