import { type ChildProcess, spawn } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { claimPorts } from "../support/ports.ts";

const ROOT = join(import.meta.dirname, "../..");
const GUIDE = readFileSync(join(ROOT, "docs/guide/validator.md"), "utf8");
/** What goes round. */
const SHARED = ["genesis.json", "peers.txt"];

const directory = mkdtempSync(join(tmpdir(), "touchmark-guide-"));
const started: ChildProcess[] = [];

afterAll(async () => {
  await Promise.all(
    started.map(
      (child) =>
        new Promise((resolve) => {
          if (child.exitCode !== null) return resolve(undefined);
          child.once("exit", resolve);
          process.kill(-(child.pid ?? 0), "SIGTERM");
        }),
    ),
  );
  rmSync(directory, { recursive: true, force: true });
});

interface Organisation {
  readonly name: string;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

const wordOf = (name: string) => `the word of ${name}`;

/** As four machines would have it: a home, a folder and ports for each, and the program on the path. */
function organisations(portBase: number): readonly Organisation[] {
  const bin = join(directory, "bin");
  mkdirSync(bin);
  const main = join(ROOT, "packages/cli/src/main.ts");
  writeFileSync(join(bin, "touchmark"), `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`);
  chmodSync(join(bin, "touchmark"), 0o755);
  return [...GUIDE.matchAll(/^\| (\w+) \| `(--role [^`]+)` \|$/gm)].map(([, name = "", roles = ""], i) => {
    const [cwd, base] = [join(directory, name), portBase + 10 * i];
    mkdirSync(cwd);
    for (const file of ["register.pdf", "reserves.pdf"]) writeFileSync(join(cwd, file), `${file} of ${name}`);
    writeFileSync(join(cwd, "passphrase.txt"), `${wordOf(name)}\n`);
    const env = {
      ...process.env,
      ...{ HOME: cwd, ORG: name, ROLES: roles, HOST: "127.0.0.1", PORT: `${base + 1}` },
      PATH: [bin, dirname(process.execPath), process.env["PATH"]].join(delimiter),
      ...{ TOUCHMARK_PASSPHRASE: wordOf(name), TOUCHMARK_PORT_BASE: `${base}` },
      TOUCHMARK_NODE: `http://127.0.0.1:${base + 2}`,
    };
    return { name, cwd, env };
  });
}

function run({ cwd, env }: Organisation, script: string): Promise<string> {
  return new Promise((resolve, fail) => {
    const child = spawn("bash", ["-euo", "pipefail", "-c", script], {
      cwd,
      env,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let out = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => {
        out += text;
      });
    child.once("error", fail);
    child.once("close", (code) => (code === 0 ? resolve(out) : fail(new Error(`${script}\n${out}`))));
  });
}

/** Until all four see one another: the guide's reader waits for that too. */
async function untilHealthy(all: readonly Organisation[]): Promise<void> {
  for (const { env } of all) {
    for (;;) {
      const answer = await fetch(`${env["TOUCHMARK_NODE"]}/v1/status`).catch(() => undefined);
      const status: unknown = await answer?.json();
      if (typeof status === "object" && status !== null && "peers" in status && status.peers === 3) break;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

test("N-120 by the guide's own commands four organisations make a genesis, start, and their money is final", async () => {
  const all = organisations(await claimPorts());
  expect(all).toHaveLength(4);
  const said: string[] = [];
  let holder = all[0];
  /** The files that go round come from whoever had them last. */
  const handTo = (next: Organisation) => {
    for (const file of SHARED)
      if (holder !== undefined && holder !== next && existsSync(join(holder.cwd, file)))
        copyFileSync(join(holder.cwd, file), join(next.cwd, file));
    holder = next;
  };
  for (const [, who = "", script = ""] of GUIDE.matchAll(/^```sh (\w+)\n([^`]*)^```$/gm)) {
    if (who === "start") {
      for (const { cwd, env: own } of all) {
        // What a user is asked for at a terminal, a node isn't.
        const { TOUCHMARK_PASSPHRASE: _, ...env } = own;
        started.push(
          spawn("bash", ["-c", `${script} > node.log 2>&1`], { cwd, env, stdio: "ignore", detached: true }),
        );
      }
      await untilHealthy(all);
      continue;
    }
    const those = all.filter((it) => who === "turn" || who === "each" || who === it.name);
    for (const organisation of those) {
      handTo(organisation);
      if (who === "turn") await run(organisation, script);
    }
    if (who !== "turn") said.push(...(await Promise.all(those.map((it) => run(it, script)))));
  }
  const ids = said.flatMap((it) => /it begins (mint-[0-9a-f]{16})/.exec(it)?.[1] ?? []);
  expect({ count: ids.length, different: new Set(ids).size }).toEqual({ count: 4, different: 1 });
  expect(said.at(-2)).toMatch(/status {2}ok/);
  expect(said.at(-1)).toMatch(/EUR +5000000/);
});
