import { chmodSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildGenesis, genesisDomains, genesisParameter } from "@touchmark/client";
import { newLedgerSecret } from "@touchmark/client/keys";
import { bytesToHex, Nanos, secretKeyFromSeed, toJson } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { homePaths } from "@touchmark/node/config/home";
import { decodeStored, genesisSchema, type LedgerSecret, ledgerSecretToText } from "@touchmark/state";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { CHANNEL_SECRET, channelGenesis } from "../../../services/test/api/channel-node.ts";
import { run } from "./run.ts";

const SECRET = newLedgerSecret();
const SETUP_EXIT = 3;
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));

/** Writes a genesis and a file with `SECRET`. Without `secret`, the genesis is for a public chain. */
function prepare(chain: { readonly secret?: LedgerSecret }) {
  const directory = temporaryDirectory();
  const [genesisFile, secretFile] = [join(directory, "genesis.json"), join(directory, "genesis.secret")];
  const [registrar, fund] = [signerOf(1), signerOf(3)];
  const { json } = buildGenesis({
    name: "one-node",
    domains: genesisDomains("all"),
    time: Nanos.of(1_790_000_000_000_000_000n),
    participants: [
      { signer: registrar, name: "Registrar", roles: ["registrar"] },
      { signer: fund, name: "Fund", roles: [] },
    ],
    validators: [{ signer: signerOf(2), participant: registrar }],
    currencies: [],
    fund,
    ...chain,
  });
  writeFileSync(genesisFile, JSON.stringify(json));
  writeFileSync(secretFile, ledgerSecretToText(SECRET), { mode: 0o644 });
  const paths = homePaths(join(directory, "home"));
  const init = (...flags: readonly string[]) =>
    run("init", "--home", paths.home, "--genesis", genesisFile, "--insecure-plain-keys", ...flags);
  const start = (...flags: readonly string[]) => run("start", "--home", paths.home, ...flags);
  return { genesisFile, secretFile, paths, init, start };
}

function failure(pattern: RegExp) {
  return { code: SETUP_EXIT, out: "", err: expect.stringMatching(pattern) };
}

test("N-145 init stores the secret with mode 0600, and the genesis holds only its digest", async () => {
  const { genesisFile, secretFile, paths, init } = prepare({ secret: SECRET });
  const { code, out } = await init("--ledger-secret", secretFile);
  expect(code).toBe(0);
  expect(readFileSync(paths.secret, "utf8")).toBe(ledgerSecretToText(SECRET));
  expect(statSync(paths.secret).mode & 0o777).toBe(0o600);
  expect(out + readFileSync(genesisFile, "utf8")).not.toContain(bytesToHex(SECRET));
});

test("N-145 init rejects a missing, malformed, wrong or unexpected secret and creates no home", async () => {
  const { secretFile, paths, init } = prepare({ secret: SECRET });
  expect(await init()).toEqual(failure(/^SECRET_REQUIRED: .*--ledger-secret/));
  expect(await init("--ledger-secret", `${secretFile}.typo`)).toEqual(failure(/^SECRET_MISSING: /));
  const almost = bytesToHex(SECRET).slice(0, -2);
  writeFileSync(secretFile, almost);
  const malformed = await init("--ledger-secret", secretFile);
  expect(malformed).toEqual(failure(/^SECRET_WRONG: .*expected 64 hex digits/));
  expect(malformed.err).not.toContain(almost);
  writeFileSync(secretFile, ledgerSecretToText(newLedgerSecret()));
  expect(await init("--ledger-secret", secretFile)).toEqual(failure(/^SECRET_WRONG: .*does not match/));
  const open = prepare({});
  expect(await open.init("--ledger-secret", secretFile)).toEqual(failure(/^SECRET_UNEXPECTED: /));
  expect(paths.home).not.toSatisfy(existsSync);
  expect(open.paths.home).not.toSatisfy(existsSync);
});

test("N-145 a node does not start with a secret that others can read, a wrong secret or none", async () => {
  const { secretFile, paths, init, start } = prepare({ secret: SECRET });
  await init("--ledger-secret", secretFile);
  chmodSync(paths.secret, 0o640);
  expect(await start()).toEqual(failure(/^SECRET_PERMISSIONS: .*chmod 600/));
  writeFileSync(paths.secret, ledgerSecretToText(newLedgerSecret()));
  expect(await start()).toEqual(failure(/^SECRET_WRONG: /));
  expect(await run("verify", "--home", paths.home)).toEqual(failure(/^SECRET_WRONG: /));
  rmSync(paths.secret);
  expect(await start()).toEqual(failure(/^SECRET_MISSING: .*config\/ledger\.secret/));
  expect(existsSync(paths.chain)).toBe(false);
});

test("init and start reject members mode on a chain without a secret", async () => {
  const { paths, init, start } = prepare({});
  const rejected = failure(/^MEMBERS_NEEDS_SECRET: .*--api-access public/);
  expect(await init("--api-access", "members")).toEqual(rejected);
  expect(existsSync(paths.home)).toBe(false);
  expect(await init("--api-access", "public")).toMatchObject({ code: 0 });
  expect(await start("--api-access", "members")).toEqual(rejected);
});

test("N-148 attack: init and start reject public mode on a private chain", async () => {
  const { secretFile, paths, init, start } = prepare({ secret: SECRET });
  const rejected = failure(/^PRIVATE_NEEDS_MEMBERS: /);
  expect(await init("--ledger-secret", secretFile, "--api-access", "public")).toEqual(rejected);
  expect(existsSync(paths.home)).toBe(false);
  expect(await init("--ledger-secret", secretFile)).toMatchObject({ code: 0 });
  expect(await start("--api-access", "public")).toEqual(rejected);
});

test("N-490 init and start reject public mode on a channel, even if its genesis sets publicReads", async () => {
  const { genesisFile, secretFile, paths, init, start } = prepare({});
  const genesis = channelGenesis({ parameters: [genesisParameter("publicReads", "1")] });
  writeFileSync(
    genesisFile,
    JSON.stringify(toJson(genesisSchema, decodeStored(genesisSchema, genesis, "genesis"))),
  );
  writeFileSync(secretFile, ledgerSecretToText(CHANNEL_SECRET));
  const rejected = failure(/^PRIVATE_NEEDS_MEMBERS: /);
  expect(await init("--ledger-secret", secretFile, "--api-access", "public")).toEqual(rejected);
  expect(existsSync(paths.home)).toBe(false);
  expect(await init("--ledger-secret", secretFile)).toMatchObject({ code: 0 });
  expect(await start("--api-access", "public")).toEqual(rejected);
});

test("N-148 members mode rejects a setting that admits unlisted followers", async () => {
  const { secretFile, init, start } = prepare({ secret: SECRET });
  await init("--ledger-secret", secretFile, "--api-access", "members");
  expect(await start("--p2p-max-followers", "1")).toEqual(failure(/^CONFIG_INVALID: .*add-follower/));
});

test("N-598 rotate and install only append secrets, and refuse ones that a former operator knows", async () => {
  const { secretFile, paths, init } = prepare({ secret: SECRET });
  await init("--ledger-secret", secretFile);
  const secret = (...args: readonly string[]) => run("secret", ...args, "--home", paths.home);
  const [first, other] = [ledgerSecretToText(SECRET), ledgerSecretToText(newLedgerSecret())];
  const install = (text: string) => {
    writeFileSync(secretFile, text);
    return secret("install", secretFile);
  };
  const { out } = await secret("rotate");
  const rotated = readFileSync(paths.secret, "utf8");
  expect(rotated.startsWith(first)).toBe(true);
  expect(out).not.toContain(rotated.slice(first.length).trim());
  expect((await install(first + other)).out).toContain("Added the ledger secret");
  expect((await install(rotated)).out).toContain("Nothing was changed");
  for (const text of [other, first + first, first + "0".repeat(64), `${first}12`])
    expect(await install(text)).toEqual(failure(/^SECRET_WRONG/));
  expect((await secret("install", other.trim())).err).not.toContain(other.trim());
  expect([readFileSync(paths.secret, "utf8"), statSync(paths.secret).mode & 0o777]).toEqual([
    rotated + other,
    0o600,
  ]);
});
