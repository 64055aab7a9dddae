import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { idToText } from "@touchmark/core";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { hexTxid, payment, startNode } from "./node.ts";

const run = promisify(execFile);
const GUIDE = readFileSync(join(import.meta.dirname, "../../../../docs/guide/api.md"), "utf8");

interface Example {
  readonly command: string;
  readonly language: string;
  readonly output: string;
}

function examples(): readonly Example[] {
  const blocks = [...GUIDE.matchAll(/```sh\n([^`]*)```\n+```(json|text)\n([^`]*)```/g)];
  return blocks.map(([, command = "", language = "", output = ""]) => ({ command, language, output }));
}

/** `…` in the guide matches any string. */
function pattern(value: unknown): unknown {
  if (value === "…") return expect.any(String);
  if (Array.isArray(value)) return value.map(pattern);
  if (typeof value !== "object" || value === null) return value;
  return expect.objectContaining(
    Object.fromEntries(Object.entries(value).map(([name, it]) => [name, pattern(it)] as const)),
  );
}

test("N-70 every example in the API guide produces the documented output", async () => {
  const { loop, url } = await startNode();
  const directory = temporaryDirectory();
  const bytes = payment(loop, 5);
  writeFileSync(join(directory, "payment.bin"), bytes);
  const env = {
    ...process.env,
    API: url,
    TXID: hexTxid(bytes),
    ACCT: idToText("acct", loop.builder.idOf("Ada")),
  };
  const all = examples();
  expect(all).toHaveLength(GUIDE.split("```sh").length - 1);
  for (const { command, language, output } of all) {
    const running = run("sh", ["-c", command], { cwd: directory, env });
    if (command.includes("wait=final")) {
      await expect.poll(() => loop.waiting.size).toBe(1);
      await loop.commit();
    }
    const { stdout } = await running;
    if (language === "json") expect(JSON.parse(stdout)).toEqual(pattern(JSON.parse(output)));
    else expect(stdout).toContain(output.trim());
  }
});
