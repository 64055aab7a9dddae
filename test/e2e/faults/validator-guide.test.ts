/** Runs the operators' guides. The words after `sh` name who runs a block, and each has its own home and ports. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { Api } from "@touchmark/client";
import { must } from "@touchmark/core";
import { emailedCode, startMail } from "@touchmark/devnet";
import { afterAll, expect, test, vi } from "vitest";
import { readGuide, runMarkdown } from "../../support/guides/run-page.ts";
import { claimPorts } from "../../support/ports.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const GUIDE = readGuide("validator.md");
const ROLES = new Map(
  [...GUIDE.matchAll(/^\| (\w+) \| `(--[^`]+)` \|$/gm)].map(([, name = "", it]) => [name, it]),
);
const FOUNDERS = [...ROLES.keys()];
const NAMES = [...FOUNDERS, "echo", "fair", "mia", "cy", "visitor"];
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  each: FOUNDERS,
  voters: ["acme", "bolt", "dome"],
};
/** Each use of a passphrase runs scrypt, so only this organisation encrypts its keys. */
const ENCRYPTING = "dome";
const PASSPHRASE = "insecure test passphrase of dome";
const CREATES_KEY = /(?:setup|participant) request|(?:machine|session) create|sign-up/g;
const PORTS = { api: 2, server: 4, smtp: 6 };
const LATER_EPOCH = 1_000_000;
const PATIENTLY = { timeout: 240_000, interval: 200 };

const directory = mkdtempSync(join(tmpdir(), "touchmark-guide-"));
const portBase = await claimPorts();
const cleanups: (() => unknown)[] = [];
const at = (...path: readonly string[]) => join(directory, ...path);
const portOf = (name: string) => portBase + 10 * NAMES.indexOf(name);
const urlOf = (name: string) => `https://127.0.0.1:${portOf(name) + PORTS.api}`;
let transcript = "";

afterAll(async () => {
  await Promise.all(cleanups.map((it) => it()));
  rmSync(directory, { recursive: true, force: true });
});

function sendToAll(from: string, file: string): void {
  for (const name of NAMES) if (name !== from) copyFileSync(at(from, file), at(name, file));
}

function prepareHosts(): void {
  for (const name of NAMES) mkdirSync(at(name));
  const request = "req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
  const args = `${request} -out fullchain.pem -keyout privkey.pem`.split(" ");
  execFileSync("openssl", args, { cwd: directory, stdio: "pipe" });
  writeFileSync(at("passphrase.txt"), `${PASSPHRASE}\n`);
  for (const file of ["fullchain.pem", "privkey.pem", "passphrase.txt"]) sendToAll(".", file);
  const trusted = getCACertificates();
  setDefaultCACertificates([readFileSync(at("fullchain.pem"), "utf8")]);
  cleanups.push(() => setDefaultCACertificates(trusted));
}

/** Expands what a shell would, and gives each host its own ports. It changes no ledger parameter. */
function expand(name: string, script: string): string {
  const variables: Readonly<Record<string, string | undefined>> = {
    ...{ ORG: name, ROLES: ROLES.get(name), LEGAL_ID: `HRB ${name}`, HOST: "127.0.0.1", NODE: urlOf("acme") },
    ...{ SMTP_HOST: "127.0.0.1", SMTP_PORT: `${portBase + PORTS.smtp}` },
    WITNESSES: FOUNDERS.map((it) => `--witness ${urlOf(it)}`).join(" "),
    CHAIN: /^chainId +(\S+)/m.exec(transcript)?.[1],
  };
  const requests = readdirSync(at(name)).filter((it) => it.endsWith(".request.json"));
  return script
    .replaceAll(/\b7800\b/g, `${portOf(name) + PORTS.server}`)
    .replaceAll(/\$(\w+)/g, (_, it: string) => must(variables[it], it))
    .replace("*.request.json", requests.join(" "))
    .replace("~", at(name))
    .replace("--host", `--port-base ${portOf(name)} --host`)
    .replaceAll(CREATES_KEY, name === ENCRYPTING ? "$&" : "$& --insecure-plain-keys");
}

/** Runs commands, and sends their JSON files to everyone. Keys are in the home, which is never sent. */
async function run(name: string, script: string, expected = ""): Promise<string> {
  const passphrase = name === ENCRYPTING ? `export TOUCHMARK_PASSPHRASE="${PASSPHRASE}"` : "";
  const key = existsSync(at(name, ".touchmark/keys/server.json")) ? `export TOUCHMARK_AS=${name}` : "";
  const page = ["```sh", passphrase, key, expand(name, script), "```", "```text", expected, "```"].join("\n");
  const output = await runMarkdown({ home: at(name, ".touchmark"), directory: at(name) }, page);
  transcript += output;
  for (const file of readdirSync(at(name))) if (file.endsWith(".json")) sendToAll(name, file);
  return output;
}

/** Starts a node or a server, and waits until it works. */
async function start(name: string, script: string): Promise<void> {
  const env = { ...process.env, HOME: at(name), NODE_EXTRA_CA_CERTS: at("fullchain.pem") };
  const child = spawn(process.execPath, [TOUCHMARK, ...script.trim().split(" ").slice(1)], {
    cwd: at(name),
    env,
  });
  let log = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => {
      log += text;
    });
  const closed = once(child, "close");
  cleanups.push(() => child.kill() && closed);
  await vi.waitFor(async () => {
    if (child.exitCode !== null) return;
    if (!script.includes("node start")) return expect(log).toContain("is running");
    const { peers, finalHeight } = await new Api({ url: urlOf(name) }).status();
    expect(peers).toBe(FOUNDERS.filter((it) => it !== name).length);
    expect(finalHeight).toBeGreaterThan(0);
  }, PATIENTLY);
  expect(child.exitCode, log).toBeNull();
}

function blocksOf(page: string) {
  const blocks = page.matchAll(/^ *```sh ([\w ]+?)( background)?\n([^`]*)```(?:\n\n```text\n([^`]*)```)?$/gm);
  return [...blocks].map(([, actors = "", background, script = "", expected]) => ({
    ...{ actors: GROUPS[actors] ?? actors.split(" "), script, expected },
    isBackground: background !== undefined,
  }));
}

async function foundNetwork(): Promise<void> {
  for (const { actors, isBackground, script, expected } of blocksOf(GUIDE)) {
    if (script.includes("--trust genesis.json")) sendToAll("acme/.touchmark/operator", "genesis.json");
    if (isBackground) await Promise.all(actors.map((it) => start(it, script)));
    else for (const name of actors) await run(name, script, expected);
  }
}

async function buyAsNewCustomer(): Promise<void> {
  const signUp = "touchmark participant sign-up --name Dana --email dana@example.org --country DE";
  const ticket = /--ticket (\w+)/.exec(await run("visitor", signUp))?.[1];
  const code = await emailedCode({ devnet: { portBase } }, "dana@example.org");
  const account = /acct1\w+/.exec(
    await run("visitor", `${signUp} --ticket ${ticket} --code ${code} --json`),
  )?.[0];
  await run("visitor", "touchmark pay add-money", "Acme GmbH");
  await run("acme", `touchmark pay currency mint ${account} 50 EUR`);
  const address = "--name Dana --street Torstr. --town Berlin --country DE";
  await run("visitor", `touchmark order buy "Wheel hub" ${address}`, "Placed the order");
}

/** I-6: a thief replaces a founder's key, and the founder restores its recovery key from the offline copy. */
async function surviveTheft(name: string): Promise<void> {
  const rotate = (signer: string, key: string) =>
    `touchmark participant rotate --as ${signer} --key ${key} --insecure-plain-keys`;
  await run(name, rotate(name, "thief"));
  copyFileSync(at(name, ".touchmark/operator/recovery_key.json"), at(name, ".touchmark/keys/recovery.json"));
  await run(name, rotate("recovery", "fresh"));
  await run(name, `${rotate("thief", "again")} # fails`);
  await run(name, rotate("fresh", "later"));
}

/** N-163: a real change of validators takes five minutes, so this only moves the client's trust to a later epoch. */
async function verifyFileOfRetiredSigners(name: string): Promise<void> {
  await run(name, "touchmark chain proof get EUR > euro.proof");

  const trust = at(name, ".touchmark/trust");
  const path = join(trust, must(readdirSync(trust)[0], "a trust file"));
  const state = JSON.parse(readFileSync(path, "utf8"));
  writeFileSync(path, JSON.stringify({ ...state, epoch: LATER_EPOCH }));

  await run(name, "touchmark chain proof verify euro.proof");
}

test("N-514 N-516 the guides lead from founding to a verified unit, a shop and a fifth validator, with default parameters", async () => {
  prepareHosts();
  cleanups.push(await startMail({ portBase }));
  await foundNetwork();
  expect(transcript).toMatch(/^ledger +private\n.*\nparameters +the defaults$/m);
  expect(transcript).toContain("GENUINE");
  expect(transcript).not.toMatch(/governance|Optional:/);
  await buyAsNewCustomer();
  // The certificate lasts 30 days, so the exit code does not depend on the host.
  const doctor =
    "touchmark node doctor --verbose --doctor-timeout-seconds 120 --doctor-certificate-days 60 # fails";
  expect((await run("acme", doctor)).match(/^\w+ +trade:/gm)).toEqual(["OK       trade:"]);

  for (const { actors, script } of blocksOf(readGuide("validator-set.md")))
    for (const name of actors) {
      expect(readdirSync(at(name)).includes("echo.invitation.json")).toBe(script.includes("setup join"));
      await run(name, script);
    }
  await start("echo", "touchmark node start");
  await run("acme", "touchmark chain validators", "JOINING");
  for (const founder of ["fair", "bolt"]) await surviveTheft(founder);
  for (const client of ["acme", "fair", "echo", "cy", "visitor"]) await verifyFileOfRetiredSigners(client);
});
