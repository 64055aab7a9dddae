import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type ConfigSources, readConfig } from "../../src/config/config.ts";
import { flagOf, SETTING_NAMES, variableOf } from "../../src/config/settings.ts";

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

function refusal(text: string, sources: Partial<ConfigSources> = {}): string {
  try {
    read(text, sources);
  } catch (error) {
    return String(error).replace(directory, "");
  }
  return "";
}

describe("the configuration", () => {
  test("N-10 an empty file gives every setting its standard, and ports follow from their base", () => {
    const config = read("");
    expect(Object.keys(config).sort()).toEqual([...SETTING_NAMES, "peers"].sort());
    expect([config["p2p.port"], config["api.port"], config["metrics.port"], config["admin.port"]]).toEqual([
      7_701, 7_702, 7_703, 7_704,
    ]);
    expect([config["storage.sync"], config["log.level"], config.peers]).toEqual([true, "info", []]);
    expect(read("port-base = 7710")["api.port"]).toBe(7_712);
  });

  test("N-10 a flag goes before a variable, a variable before the file", () => {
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

  test("N-10 flags and variables are named after their settings, each differently", () => {
    expect([flagOf("storage.cache-mib"), variableOf("storage.cache-mib")]).toEqual([
      "--storage-cache-mib",
      "TOUCHMARK_STORAGE_CACHE_MIB",
    ]);
    expect(new Set(SETTING_NAMES.map(flagOf)).size).toBe(SETTING_NAMES.length);
    expect(new Set(SETTING_NAMES.map(variableOf)).size).toBe(SETTING_NAMES.length);
  });

  test("N-10 what nobody knows is an error that names what was probably meant", () => {
    expect(refusal("[api]\nprot = 1")).toContain("no setting is called api.prot: is api.port meant?");
    expect(refusal("", { env: { TOUCHMARK_API_PROT: "1" } })).toContain("is TOUCHMARK_API_PORT meant?");
    expect(refusal(`[[peer]]\nkey = "${KEY}"\nadresses = []`)).toContain("is addresses meant?");
  });

  test.each([
    ["[api]\nport = 0", "/config.toml: api.port: it is a whole number from 1 to 65535"],
    ["[api]\nport = 1.5", "a whole number"],
    ['[api]\nport = "eighty"', "a whole number"],
    ['[log]\nlevel = "loud"', "one of trace, debug, info"],
    ["[storage]\nsync = 1", "true or false"],
    ['[p2p]\nhost = "a b"', "a host name or address"],
    ["[api]\nport = 7701", "p2p.port and api.port are the same port, 7701"],
    ["[storage]\nhistory = true\nkeep-days = 9", "storage.history keeps everything"],
    ["port-base = 80", "from 1024 to 65531"],
    ["peer = 3", "[[peer]] stands up to 256 times"],
    [`[[peer]]\nkey = "abc"\naddresses = ["/ip4/127.0.0.1/tcp/1"]`, "64 hexadecimal digits"],
    [`[[peer]]\nkey = "${KEY}"\naddresses = ["127.0.0.1:1"]`, "texts such as /ip4/192.0.2.7/tcp/7701"],
    [`[[peer]]\nkey = "${KEY}"\naddresses = []`, "1 to 8 texts"],
    ["a = = 1", "this is no TOML"],
  ])("N-10 %j is refused: %s", (text, message) => {
    expect(refusal(text)).toContain(message);
  });

  test("N-10 peers are read with their addresses, each key once", () => {
    const peer = `[[peer]]\nkey = "${KEY}"\naddresses = ["/ip4/127.0.0.1/tcp/7701", "/dns/maker.example/tcp/7701"]\n`;
    expect(read(peer).peers.map((it) => it.addresses.length)).toEqual([2]);
    expect(refusal(peer + peer)).toContain("a peer's key stands twice");
  });

  test("N-10 without a file it says how to get one", () => {
    expect(() => readConfig({ path: path(), flags: {}, env: {} })).toThrow("make a home with init");
  });
});
