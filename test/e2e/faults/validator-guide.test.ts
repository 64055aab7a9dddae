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
import { claimPorts } from "../../support/ports.ts";

const ROOT = join(import.meta.dirname, "../../..");
const GUIDE = readFileSync(join(ROOT, "docs/guide/validator.md"), "utf8");
/** The files that the organisations pass to each other. */
const SHARED = ["genesis.json", "genesis.secret", "peers.txt"];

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

const passphraseOf = (name: string) => `the passphrase of ${name}`;

/** Simulates four hosts: each has its own home, working directory and ports, and `touchmark` on the PATH. */
function organisations(portBase: number): readonly Organisation[] {
  const bin = join(directory, "bin");
  mkdirSync(bin);
  const main = join(ROOT, "scripts/touchmark.ts");
  writeFileSync(join(bin, "touchmark"), `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`);
  chmodSync(join(bin, "touchmark"), 0o755);
  return [...GUIDE.matchAll(/^\| (\w+) \| `(--role [^`]+)` \|$/gm)].map(([, name = "", roles = ""], i) => {
    const [cwd, base] = [join(directory, name), portBase + 10 * i];
    mkdirSync(cwd);
    for (const file of ["register.pdf", "reserves.pdf"]) writeFileSync(join(cwd, file), `${file} of ${name}`);
    writeFileSync(join(cwd, "passphrase.txt"), `${passphraseOf(name)}\n`);
    const env = {
      ...process.env,
      ...{ HOME: cwd, ORG: name, ROLES: roles, HOST: "127.0.0.1", PORT: `${base + 1}` },
      PATH: [bin, dirname(process.execPath), process.env["PATH"]].join(delimiter),
      ...{ TOUCHMARK_PASSPHRASE: passphraseOf(name), TOUCHMARK_PORT_BASE: `${base}` },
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

/** Waits until every node is connected to the other three, and has the first block. */
async function untilHealthy(all: readonly Organisation[]): Promise<void> {
  for (const { env } of all) {
    for (;;) {
      const response = await fetch(`${env["TOUCHMARK_NODE"]}/v1/status`).catch(() => undefined);
      const status: unknown = await response?.json();
      const isConnected =
        typeof status === "object" && status !== null && "peers" in status && status.peers === 3;
      if (isConnected && "finalHeight" in status && Number(status.finalHeight) > 0) break;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

test("the commands in the validator guide create a genesis, start four nodes and finalize a payment", async () => {
  const all = organisations(await claimPorts());
  expect(all).toHaveLength(4);
  const outputs: string[] = [];
  let holder = all[0];
  /** Copies the shared files from the organisation that last had them. */
  const handTo = (next: Organisation) => {
    for (const file of SHARED)
      if (holder !== undefined && holder !== next && existsSync(join(holder.cwd, file)))
        copyFileSync(join(holder.cwd, file), join(next.cwd, file));
    holder = next;
  };
  for (const [, actor = "", script = ""] of GUIDE.matchAll(/^```sh (\w+)\n([^`]*)^```$/gm)) {
    if (actor === "start") {
      for (const { cwd, env: own } of all) {
        // The node must read its passphrase from the file, not from the environment.
        const { TOUCHMARK_PASSPHRASE: _, ...env } = own;
        started.push(
          spawn("bash", ["-c", `${script} > node.log 2>&1`], { cwd, env, stdio: "ignore", detached: true }),
        );
      }
      await untilHealthy(all);
      continue;
    }
    const actors = all.filter((it) => actor === "turn" || actor === "each" || actor === it.name);
    for (const organisation of actors) {
      handTo(organisation);
      if (actor === "turn") await run(organisation, script);
    }
    if (actor !== "turn") outputs.push(...(await Promise.all(actors.map((it) => run(it, script)))));
  }
  const ids = outputs.flatMap((it) => /[Cc]omplete.*?(mint-[0-9a-f]{16})/.exec(it)?.[1] ?? []);
  expect({ count: ids.length, different: new Set(ids).size }).toEqual({ count: 4, different: 1 });
  expect(outputs.at(-1)).toMatch(/EUR +50000\.00/);
});
