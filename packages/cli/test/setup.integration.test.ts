import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { nodeUnit, signerUnit } from "../src/setup/units.ts";
import { EXIT, TestUser } from "./support/test-io.ts";

const user = await new TestUser().start();
const at = (path: string) => join(user.directory, ".touchmark", path);
const workingDirectory = process.cwd();

afterAll(async () => {
  process.chdir(workingDirectory);
  await user.stop();
});

async function setup(line: string, ...typed: readonly string[]) {
  return await user.runIn({ hasRealNodes: true, typed }, "node", "setup", ...line.split(" "));
}

async function combine(file: string): Promise<string> {
  const { out } = await setup(
    `combine acme.request.json --domains none --allow-incomplete --out ${file} --json`,
  );
  const { chainId, genesisDigest, fingerprint } = JSON.parse(out);
  expect(genesisDigest).toMatch(new RegExp(`^${chainId.slice(-16)}[0-9a-f]{48}$`));
  return `join ${file} --fingerprint ${fingerprint}`;
}

function tlsFlags(name: string): string {
  const request = "req -x509 -newkey ed25519 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1";
  execFileSync("openssl", `${request} -out ${name}.crt -keyout ${name}.key`.split(" "), { stdio: "pipe" });
  return `--tls-cert ${name}.crt --tls-key ${name}.key`;
}

test("N-513 joining needs the fingerprint, resumes after a crash, and never copies the validator key", async () => {
  process.chdir(user.directory);
  const request = "request mint --name Acme --country DE --legal-id 1 --host 127.0.0.1 --insecure-plain-keys";
  expect((await setup(request)).err).toBe("");
  const key = readFileSync(at("operator/validator_key.json"), "utf8");
  expect((await setup("combine acme.request.json")).err).toContain("needs a choice of optional domains");
  const { err } = await setup("combine acme.request.json --domains none");
  expect(err).toMatch(
    /^NETWORK_INCOMPLETE.*--issues EUR.*--role arbiter.*--role registrar.*--role sealIssuer/s,
  );
  expect((await setup("combine acme.request.json --domains none --currency EUR:2")).err).toContain(
    "no founder issues EUR",
  );
  expect(existsSync("mint.network.json")).toBe(false);
  const [first, second] = [await combine("first.json"), await combine("second.json")];

  expect((await setup(first.replace("first", "second"))).code).toBe(EXIT.unproven);
  expect(await setup("join first.json", "n")).toMatchObject({
    out: expect.stringContaining("cannot take a sealed order"),
    err: expect.stringContaining("CONFIRMATION_REQUIRED"),
  });
  expect((await setup("join first.json")).err).toContain("CONFIRMATION_REQUIRED");
  expect(["config", "networks.json"].filter((it) => existsSync(at(it)))).toEqual([]);

  // A crash while the home was being built.
  mkdirSync(at("operator/staging/new/config"), { recursive: true });
  expect((await setup("join first.json", "y")).out).toContain("Created the node's home");
  // A crash between moving `data` and moving `config`.
  mkdirSync(at("operator/staging/ready"), { recursive: true });
  renameSync(at("config"), at("operator/staging/ready/config"));
  expect((await setup(first)).out).toContain("Created the node's home");
  expect((await setup(first)).out).toContain("was not changed");

  const withTls = `${first} ${tlsFlags("one")}`;
  expect((await setup(withTls)).out).toContain("Created the node's home");
  expect(readFileSync(at("config/tls.crt"), "utf8")).toBe(readFileSync("one.crt", "utf8"));
  expect((await setup(withTls)).out).toContain("was not changed");

  expect((await setup(second)).out).toMatch(/Created the node's home.*\nYou have no witnesses/);
  expect((await setup(`${second} --witness https://bolt.example`)).out).not.toContain("no witnesses");
  expect(readFileSync(at("config/validator_key.json"), "utf8")).toBe(key);
  expect(["validator_key.json", "staging"].filter((it) => existsSync(at(`operator/${it}`)))).toEqual([]);
  writeFileSync(at("data/wal"), "");
  expect((await setup(first)).err).toContain("has already run");
  expect((await setup(`${second} ${tlsFlags("two")}`)).err).toContain("cannot change its certificate");
  const { out } = await user.run("node", "service", "install", "--dry-run");
  expect(out).toContain(`move the node from ${at("")}`);

  for (const name of ["config", "data"]) rmSync(at(name), { recursive: true });
  expect((await setup(second)).err).toContain("pass --new-key");
  expect((await setup("join first.json --new-key")).err).toContain("CONFIRMATION_REQUIRED");
  // The operator has already accepted the second file.
  expect((await setup("join second.json --new-key")).err).toBe("");
  expect(readFileSync(at("config/validator_key.json"), "utf8")).not.toBe(key);
  const { networks } = JSON.parse(readFileSync(at("networks.json"), "utf8"));
  expect(networks.mint.witnesses).toEqual({ urls: ["https://bolt.example"], quorum: 1 });
});

test("systemd accepts both units, and the node binary accepts their flags", () => {
  const program = [process.execPath, join(import.meta.dirname, "../../../scripts/touchmark-node.ts")];
  for (const [name, unitOf] of Object.entries({ node: nodeUnit, signer: signerUnit })) {
    const [file, unit] = [
      join(user.directory, `${name}.service`),
      unitOf({ program, flags: [], hasPassphrase: true }),
    ];
    writeFileSync(file, unit);
    const { status, stderr } = spawnSync("systemd-analyze", ["verify", file], { encoding: "utf8" });
    expect([status, stderr.split("\n").filter((it) => it.includes(`${name}.service`))]).toEqual([0, []]);
    // Only the first unknown option is reported, so the unit's own flags are valid.
    const line = `${/^ExecStart=(.*)$/m.exec(unit)?.[1]} --hepl`;
    expect(spawnSync("sh", ["-c", line], { encoding: "utf8" }).stderr).toContain("unknown option '--hepl'");
  }
});

test.each([
  ["the node", nodeUnit, []],
  ["a local signer", signerUnit, []],
  ["a remote signer", signerUnit, ["--listen", "10.0.0.5:7704"]],
])("systemd-analyze rates the exposure of %s below 3", (_, unitOf, flags) => {
  const file = join(user.directory, "rated.service");
  writeFileSync(file, unitOf({ program: [process.execPath], flags, hasPassphrase: true }));
  const report = execFileSync("systemd-analyze", ["security", "--offline=true", file], { encoding: "utf8" });
  expect(report).toMatch(/Overall exposure level for \S+ [0-2]\.\d /);
});
