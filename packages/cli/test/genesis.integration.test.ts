import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OPTIONAL_DOMAIN_NAMES, OPTIONAL_DOMAINS } from "@touchmark/state";
import { afterEach, beforeEach, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

const FACTORY_DOMAINS = OPTIONAL_DOMAINS.filter((it) => it.presets?.includes("factory")).map((it) => it.name);
const PLAIN = "--insecure-plain-keys";
const ROLES = [
  ["--role", "registrar"],
  ["--role", "issuer", "--issues", "EUR"],
  ["--role", "attestor", "--attests", "EUR"],
  [],
];

/** Builds a genesis with four organisations, each with its own home directory. */
async function ceremony(file: string): Promise<void> {
  await user.run(
    "node",
    "genesis",
    "create",
    file,
    "--name",
    "mint",
    "--currency",
    "EUR:2",
    "--parameter",
    "quotaOps=5000",
    "--domains",
    "all",
  );
  for (const [i, roles] of ROLES.entries()) {
    const home = ["--home", join(user.directory, `org-${i}`)];
    const legal = join(user.directory, `register-${i}.txt`);
    writeFileSync(legal, `Organisation ${i}`);
    for (const key of ["org", "validator", "recovery"]) await user.run(...home, "key", "create", key, PLAIN);
    const flags = [
      "--as",
      "org",
      "--name",
      `Org ${i}`,
      "--country",
      "DE",
      "--legal",
      legal,
      "--recovery-key",
      "recovery",
    ];
    expect(
      await user.run(...home, "node", "genesis", "add-participant", file, ...flags, ...roles),
    ).toMatchObject({
      code: EXIT.ok,
      err: "",
    });
    const added = await user.run(
      ...home,
      "node",
      "genesis",
      "add-validator",
      file,
      "--key",
      "validator",
      "--participant",
      "org",
    );
    expect(added).toMatchObject({ code: EXIT.ok, err: "" });
  }
}

test("N-145 genesis new creates a private secret file unless the chain is public, and never overwrites one", async () => {
  const at = (name: string) => join(user.directory, name);
  const create = (name: string, ...flags: readonly string[]) =>
    user.run("node", "genesis", "create", at(name), "--name", "mint", ...flags);
  const isPublic = async (name: string) =>
    JSON.parse((await user.run("node", "genesis", "show", at(name), "--json")).out).public;
  const created = await create("one.json", "--domains", "none");
  const secret = readFileSync(at("one.secret"), "utf8");
  expect(secret).toMatch(/^[0-9a-f]{64}\n$/);
  expect(statSync(at("one.secret")).mode & 0o777).toBe(0o600);
  expect(created.out).toContain(`--ledger-secret ${at("one.secret")}`);
  expect(created.out + readFileSync(at("one.json"), "utf8")).not.toContain(secret.trim());
  expect((await create("two.json", "--name", "m3")).err).toContain("Use 3 to 32 lowercase letters");
  const domains = OPTIONAL_DOMAIN_NAMES.slice(0, 2);
  const second = await create("two.json", "--public", ...domains.flatMap((it) => ["--domains", it]));
  expect(second.out).toContain(`Optional domains: ${domains.join(", ")}`);
  expect(await isPublic("one.json")).toBe(false);
  expect(await isPublic("two.json")).toBe(true);
  expect(existsSync(at("two.secret"))).toBe(false);
  rmSync(at("one.json"));
  expect((await create("one.json", "--domains", "none")).err).toContain("one.secret already exists");
  expect(readFileSync(at("one.secret"), "utf8")).toBe(secret);
});

test.each([
  ["genesis create", "--name mint"],
  ["testnet", "127.0.0.1"],
])("L-60 node %s without a choice of domains lists the presets, and creates nothing", async (name, rest) => {
  const path = join(user.directory, "new");

  const { code, err } = await user.run("node", ...name.split(" "), path, ...rest.split(" "));

  expect(code).toBe(EXIT.usage);
  expect(err).toContain(FACTORY_DOMAINS.join(", "));
  expect(err).toMatch(/--domains factory .*--domains marketplace.*nothing can remove one/s);
  expect([path, `${path}.secret`].filter(existsSync)).toEqual([]);
});

test.each([
  ["1", FACTORY_DOMAINS.toSorted()],
  ["none", []],
  [["factory", ...OPTIONAL_DOMAIN_NAMES].join(), OPTIONAL_DOMAIN_NAMES.toSorted()],
])("L-60 on a terminal, the answer %j founds a network with the domains %j", async (answer, domains) => {
  const file = join(user.directory, `answer-${answer}.json`);

  await user.runIn({ answers: [answer] }, "node", "genesis", "create", file, "--name", "mint");

  expect(user.questions.at(-1)).toContain("nothing can remove one");
  expect(JSON.parse(readFileSync(file, "utf8")).body.domains.toSorted()).toEqual(domains);
});

test("N-120 four organisations build a genesis that a client can trust", async () => {
  const file = join(user.directory, "genesis.json");
  await ceremony(file);
  const shown = await user.run("node", "genesis", "show", file);
  expect(shown.out).toMatch(/Complete\. Chain id: mint-[0-9a-f]{16}\./);
  const json = JSON.parse((await user.run("node", "genesis", "show", file, "--json")).out);
  expect(json.signatures).toHaveLength(13);
  const added = await user.run(
    "config",
    "network",
    "add",
    "mint",
    "--node",
    "http://127.0.0.1:7702",
    "--trust",
    file,
    "--json",
  );
  expect(JSON.parse(added.out)).toMatchObject({ name: "mint", chainId: json.chainId });
});

test("N-120 an entry added by another party can be signed only with its own key", async () => {
  const file = join(user.directory, "genesis.json");
  await ceremony(file);
  for (const name of ["late", "other"]) await user.run("key", "create", name, PLAIN);
  const { publicKey } = JSON.parse((await user.run("key", "show", "late", "--json")).out);
  const legal = ["--legal", "ab".repeat(32)];
  const flags = ["--as", publicKey, "--name", "Late", "--country", "FR", ...legal, "--json"];
  const added = await user.run("node", "genesis", "add-participant", file, ...flags);
  expect(JSON.parse(added.out)).toMatchObject({ signed: 0, missing: 1 });
  expect((await user.run("node", "genesis", "show", file)).out).toContain("GENESIS_PROOF");
  expect(await user.run("node", "genesis", "sign", file, "--as", "other")).toMatchObject({
    code: EXIT.notFound,
  });
  const signed = await user.run("node", "genesis", "sign", file, "--as", "late", "--json");
  expect(JSON.parse(signed.out)).toMatchObject({
    signed: 1,
    missing: 0,
    chainId: expect.stringMatching(/^mint-/),
  });
});

test("N-120 invalid input is rejected and leaves the genesis file unchanged", async () => {
  const file = join(user.directory, "genesis.json");
  await ceremony(file);
  const before = readFileSync(file, "utf8");
  const invalid: readonly (readonly [readonly string[], string])[] = [
    [["create", file, "--name", "mint"], "already exists"],
    [["create", `${file}2`, "--name", "Mint"], "invalid chain name"],
    [["create", `${file}2`, "--name", "mint", "--currency", "EUR"], "EUR:2"],
    [["create", `${file}2`, "--name", "mint", "--parameter", "quotaOp=5"], "did you mean quotaOps?"],
    [
      ["add-participant", file, "--as", "x", "--name", "X", "--country", "DE", "--legal", "nowhere"],
      "touchmark key list",
    ],
    [
      ["add-validator", file, "--key", "ab".repeat(32), "--participant", "cd".repeat(32)],
      "add the participant before",
    ],
    [["show", join(user.directory, "register-0.txt")], "not valid JSON"],
  ];
  for (const [argv, hint] of invalid) {
    const { code, err } = await user.run("node", "genesis", ...argv);
    expect(code).not.toBe(EXIT.ok);
    expect(err).toContain(hint);
  }
  const role = [
    "--as",
    "ab".repeat(32),
    "--name",
    "X",
    "--country",
    "DE",
    "--legal",
    "ab".repeat(32),
    "--role",
    "makr",
  ];
  expect((await user.run("node", "genesis", "add-participant", file, ...role)).err).toContain(
    "did you mean maker?",
  );
  expect(readFileSync(file, "utf8")).toBe(before);
});

test("networks are saved by name, and --network overrides the current one", async () => {
  const add = (name: string, url: string) =>
    user.run("config", "network", "add", name, "--node", url, "--unverified");
  expect((await user.run("config", "network", "list")).out).toContain("touchmark config network add");
  await add("mint", "http://127.0.0.1:1");
  await add("test", "http://127.0.0.1:2");
  const inUse = async () =>
    (await user.run("config", "network", "list")).out.split("\n").find((it) => it.startsWith("*"));
  expect(await inUse()).toContain("mint");
  // Unset the variable, which would override the saved network.
  const none = { TOUCHMARK_NODE: undefined };
  expect((await user.runIn({ env: none }, "chain", "status")).err).toContain("127.0.0.1:1");
  expect((await user.runIn({ env: none }, "chain", "status", "--network", "test")).err).toContain(
    "127.0.0.1:2",
  );
  expect(
    (await user.runIn({ env: { ...none, TOUCHMARK_NETWORK: "test" } }, "chain", "status")).err,
  ).toContain("127.0.0.1:2");
  await user.run("config", "network", "use", "test");
  expect(await inUse()).toContain("test");
  expect((await user.run("config", "network", "use", "tset")).err).toContain("did you mean test?");
  await user.run("config", "network", "remove", "test");
  expect((await user.run("config", "network", "list")).out).not.toContain("test");
  expect((await user.run("config", "network", "add", "bare", "--node", "http://127.0.0.1:1")).err).toContain(
    "--trust",
  );
  expect(await user.run("config", "network", "add", "none")).toMatchObject({ code: EXIT.usage });
});

test("the completion script completes nouns, verbs, flags and choices", async () => {
  const file = join(user.directory, "completion");
  writeFileSync(file, (await user.run("config", "completion", "bash")).out);
  const complete = (...words: readonly string[]) => {
    const script = `. "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _touchmark; echo "\${COMPREPLY[*]}"`;
    return spawnSync("bash", ["-c", script, file, "touchmark", ...words], { encoding: "utf8" }).stdout.trim();
  };
  expect(complete("gov")).toBe("governance");
  expect(complete("pay", "tr")).toBe("transfer");
  expect(complete("chain", "op", "pay", "transfer", "--am")).toBe("--amount");
  expect(complete("--json", "chain", "op", "pay", "transfer", "--wait", "")).toBe("received final");
  expect(complete("config", "completion", "")).toContain("bash zsh fish");
  for (const shell of ["zsh", "fish"]) {
    const { code, out } = await user.run("config", "completion", shell);
    expect(code).toBe(EXIT.ok);
    expect(out).toContain('" pay transfer"');
  }
  expect((await user.run("config", "completion", "tcsh")).code).toBe(EXIT.usage);
});
