import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tlsProblem } from "@touchmark/light/native";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { type ConfigSources, readConfig } from "../../src/config/config.ts";
import { flagOf, SETTING_NAMES, variableOf } from "../../src/config/settings.ts";
import { checkTransport, readTlsFiles } from "../../src/config/tls.ts";
import { issueCertificate } from "./certificate.ts";

const KEY = "ab".repeat(32);
let directory = "";
const path = () => join(directory, "config.toml");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function read(text: string, { flags = {}, env = {} }: Partial<ConfigSources> = {}) {
  writeFileSync(path(), text);
  return readConfig({ path: path(), flags, env });
}

function errorOf(text: string, sources: Partial<ConfigSources> = {}): string {
  try {
    read(text, sources);
  } catch (error) {
    return String(error).replace(directory, "");
  }
  return "";
}

describe("configuration", () => {
  test("an empty file gives the defaults, and ports are derived from port-base", () => {
    const config = read("");
    expect(Object.keys(config).sort()).toEqual([...SETTING_NAMES, "peers"].sort());
    expect([config["p2p.port"], config["api.port"], config["metrics.port"]]).toEqual([7_701, 7_702, 7_703]);
    expect([config["storage.sync"], config["log.level"], config.peers]).toEqual([true, "info", []]);
    expect(read("port-base = 7710")["api.port"]).toBe(7_712);
  });

  test("an error does not repeat a URL, which can contain a password", () => {
    for (const text of ['index.url = "pg://me:hunter2@db"', 'files.s3-url = "https://me:hunter2@s3/bucket"'])
      expect(errorOf(text)).toMatch(/^(?!.*hunter2).*url.*expected/s);
  });

  test("a flag overrides a variable, and a variable overrides the file", () => {
    const text = '[api]\nport = 1000\nhost = "0.0.0.0"\n[log]\nlevel = "warn"';
    const env = { TOUCHMARK_API_PORT: "2000", TOUCHMARK_LOG_LEVEL: "error" };
    expect(read(text)["api.port"]).toBe(1_000);
    expect(read(text, { env })["api.port"]).toBe(2_000);
    const flagged = read(text, { env, flags: { "api.port": "3000" } });
    expect([flagged["api.port"], flagged["log.level"], flagged["api.host"]]).toEqual([
      3_000,
      "error",
      "0.0.0.0",
    ]);
  });

  test("each setting has a unique flag and variable derived from its name", () => {
    expect([flagOf("storage.retention-days"), variableOf("storage.retention-days")]).toEqual([
      "--storage-retention-days",
      "TOUCHMARK_STORAGE_RETENTION_DAYS",
    ]);
    expect(new Set(SETTING_NAMES.map(flagOf)).size).toBe(SETTING_NAMES.length);
    expect(new Set(SETTING_NAMES.map(variableOf)).size).toBe(SETTING_NAMES.length);
  });

  test("an unknown name is an error that suggests the closest match", () => {
    expect(errorOf("[api]\nprot = 1")).toContain("unknown setting api.prot (did you mean api.port?)");
    expect(errorOf("", { env: { TOUCHMARK_API_PROT: "1" } })).toContain("did you mean TOUCHMARK_API_PORT?");
    expect(errorOf(`[[peer]]\nkey = "${KEY}"\nadresses = []`)).toContain("did you mean addresses?");
  });

  test("N-376 a program that the next release has started ignores unknown names", () => {
    mkdirSync(join(directory, "bin"));
    writeFileSync(join(directory, "bin/touchmark-node"), "");
    vi.stubEnv("TOUCHMARK_NEXT_RELEASE", directory);
    onTestFinished(() => void vi.unstubAllEnvs());
    const text = "[api]\nlater = 1\nport = 1000";
    expect(read(text, { env: { TOUCHMARK_API_LATER: "1" } })["api.port"]).toBe(1_000);
    // Commands such as `backup` read the file without the environment.
    expect(read(text)["api.port"]).toBe(1_000);
  });

  test.each([
    ["[api]\nport = 0", "/config.toml: api.port: expected an integer from 1 to 65535, got 0"],
    ["[api]\nport = 1.5", "expected an integer"],
    ['[api]\nport = "eighty"', "expected an integer"],
    ['[log]\nlevel = "loud"', "one of trace, debug, info"],
    ["[storage]\nsync = 1", "true or false"],
    ['[p2p]\nhost = "a b"', "a host name or IP address"],
    ["[api]\nport = 7701", "p2p.port and api.port both use port 7701"],
    ["[storage]\nhistory = true\nretention-days = 9", "storage.history requires"],
    ["port-base = 80", "from 1024 to 65532"],
    ["peer = 3", "at most 256 [[peer]] tables"],
    [`[[peer]]\nkey = "abc"\naddresses = ["/ip4/127.0.0.1/tcp/1"]`, "64 hex digits"],
    [
      `[[peer]]\nkey = "${KEY}"\naddresses = ["127.0.0.1:1"]`,
      "multiaddresses such as /ip4/192.0.2.7/tcp/7701",
    ],
    [`[[peer]]\nkey = "${KEY}"\naddresses = []`, "1 to 8 multiaddresses"],
    ["a = = 1", "invalid TOML"],
  ])("%j is rejected: %s", (text, message) => {
    expect(errorOf(text)).toContain(message);
  });

  test("peers are read with their addresses, and duplicate keys are rejected", () => {
    const peer = `[[peer]]\nkey = "${KEY}"\naddresses = ["/ip4/127.0.0.1/tcp/7701", "/dns/maker.example/tcp/7701"]\n`;
    expect(read(peer).peers.map((it) => it.addresses.length)).toEqual([2]);
    expect(errorOf(peer + peer)).toContain("two peers have the same key");
  });

  test("a missing file suggests running init", () => {
    expect(() => readConfig({ path: path(), flags: {}, env: {} })).toThrow("Run `touchmark-node init`");
  });
});

describe("transport", () => {
  test("N-143 a non-loopback API address needs TLS, a trusted proxy or api.allow-insecure", () => {
    const check =
      (host: string, more = "") =>
      () =>
        checkTransport(read(`[api]\nhost = "${host}"\n${more}`));
    for (const host of ["0.0.0.0", "::", "192.0.2.7", "127.0.0.1.example.com"])
      expect(check(host)).toThrow(/without encryption: api.host is .*api.tls-cert.*api.allow-insecure/);
    expect(check("0.0.0.0", 'trusted-proxies = ","')).toThrow("without encryption");
    expect(check("0.0.0.0", 'tls-cert = "a"')).toThrow("must be set together");
    for (const host of ["127.0.0.2", "::1", "localhost"]) expect(check(host)).not.toThrow();
    for (const fix of [
      'tls-cert = "a"\ntls-key = "b"',
      'trusted-proxies = "10.0.0.1"',
      "allow-insecure = true",
    ])
      expect(check("0.0.0.0", fix)).not.toThrow();
  });

  test("N-143 TLS files are relative to the home, and a missing file or a key of another certificate is an error", () => {
    issueCertificate(directory);
    const withKey = (key: string) =>
      readTlsFiles(directory, read(`[api]\ntls-cert = "cert.pem"\ntls-key = "${key}"`));
    expect(withKey("key.pem")?.cert).toContain("BEGIN CERTIFICATE");
    expect(() => withKey("none.pem")).toThrow("none.pem: api.tls-key");
    expect(() => withKey("ca-key.pem")).toThrow("Cannot use the TLS certificate");
  });

  test("N-1004 a truncated chain or a key of another algorithm is refused, and so is a new certificate that has expired", () => {
    const paths = issueCertificate(directory);
    const files = { cert: readFileSync(paths.cert, "utf8"), key: readFileSync(paths.key, "utf8") };
    for (const cert of ["", files.cert + files.cert.slice(0, 200)])
      expect(tlsProblem({ ...files, cert })).toContain("incomplete");
    const key = `${generateKeyPairSync("ed25519").privateKey.export({ format: "pem", type: "pkcs8" })}`;
    expect(tlsProblem({ ...files, key })).toContain("does not match");
    vi.setSystemTime(Date.now() + 3 * 86_400_000);
    onTestFinished(() => void vi.useRealTimers());
    expect(tlsProblem(files)).toBeUndefined();
    expect(tlsProblem(files, { cert: "previous", key })).toContain("expired");
  });

  test("N-140 api.hosts takes names and addresses, but no URLs or ports", () => {
    const hosts = (value: string) => errorOf("", { flags: { "api.hosts": value } });
    expect(hosts("api.example.com,192.0.2.7,2001:db8::7")).toBe("");
    for (const value of ["https://api.example.com", "api.example.com:443", "*"])
      expect(hosts(value)).toContain("without a port");
  });
});
