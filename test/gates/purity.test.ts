import { describe, expect, test } from "vitest";
import { checkPurity } from "../../scripts/tidy/purity.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

function find(path: string, text: string): readonly string[] {
  return messagesOf(checkPurity(treeOf({ [path]: text })));
}

describe("purity check", () => {
  test.each([
    ["declare const process: { pid: number };", "declare"],
    ["declare let Date: any;", "declare"],
    ["declare var now: number;", "declare"],
    ["declare function fetch(url: string): void;", "declare"],
    ["declare class Buffer {}", "declare"],
    ["declare abstract class Buffer {}", "declare"],
    ["declare global { var process: unknown }", "declare"],
    ['declare module "node:fs" {}', "declare"],
    ["declare namespace process {}", "declare"],
    ["const later = async () => 1;", "synchronous"],
    ["async function later() {}", "synchronous"],
    ["for await (const one of many) use(one);", "synchronous"],
    ["await later;", "synchronous"],
    ["const root = 2 ** 0.5;", "powers"],
    ["value **= 2;", "powers"],
  ])("reports %s", (text, message) => {
    for (const name of ["core", "consensus", "engine", "state"]) {
      expect(find(`packages/${name}/src/a.ts`, `${text}\n`)).toEqual([expect.stringContaining(message)]);
    }
  });

  test.each([
    ["packages/core/src/a.ts", "declare const brandMark: unique symbol;"],
    ["packages/state/src/a.ts", 'declare module "./b.ts" { interface B {} }'],
    ["packages/core/src/a.ts", "class A { declare readonly kind: string }"],
    ["packages/core/src/a.ts", "shell.await({ async: true }); // async, await; declare const a"],
    ["packages/core/native/a.ts", "declare const process: unknown;"],
    ["packages/core/src/a.ts", "class A { constructor(seed: number) { use(1n << 64n, 2 * 3); } }"],
    ["packages/node/src/a.ts", "await start(error.stack, 2 ** 0.5);"],
    ["packages/consensus/test/a.test.ts", "await start();"],
  ])("reports nothing in %s: %s", (path, text) => {
    expect(find(path, `${text}\n`)).toEqual([]);
  });
});
