import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readConfig } from "../../src/config/config.ts";
import { homePaths, type OpenedHome } from "../../src/config/home.ts";
import { planReload } from "../../src/config/reload.ts";
import { temporaryDirectory } from "../execution/threads.ts";

const OVERRIDES = { flags: { "api.access": "public" }, env: {} };
const SETTINGS = '[log]\nlevel = "warn"\n[api]\ntransactions-per-second = 123\n';
const peer = (digit: string) =>
  `[[peer]]\nkey = "${digit.repeat(64)}"\naddresses = ["/ip4/192.0.2.7/tcp/7701"]\n`;
const WITH_PEERS = SETTINGS + peer("a") + peer("b");

/** Returns a function that reloads another file in a node that started with this one. */
function startWith(text: string) {
  const directory = temporaryDirectory();
  const paths = { ...homePaths(directory), config: join(directory, "config.toml") };
  writeFileSync(paths.config, text);
  const config = readConfig({ path: paths.config, ...OVERRIDES });
  const home = { paths, config, genesis: { isPrivate: false }, secrets: {} } as OpenedHome;
  return (next: string) => {
    writeFileSync(paths.config, next);
    return planReload(home, OVERRIDES);
  };
}

test.each([
  ["with", WITH_PEERS],
  ["without", SETTINGS],
])("N-1004 a reload refuses a file %s peers that is truncated at any byte", (_, text) => {
  const reload = startWith(text);
  expect(reload(text).changed).toEqual([]);
  expect(() => reload("")).toThrow("it is empty");
  for (let length = 0; length < text.length; length++)
    expect(() => reload(text.slice(0, length)), `${length} bytes`).toThrow("Invalid configuration");
});

test("N-1004 a reload removes the peers and settings that are commented out, and replaces a peer's key", () => {
  const reload = startWith(WITH_PEERS);
  const { config } = reload(WITH_PEERS.replaceAll(/^(?=.)/gm, "# ")).home;
  expect(config).toMatchObject({ peers: [], "log.level": "info" });
  expect(reload(SETTINGS + peer("a") + peer("c")).changed).toHaveLength(2);
});
