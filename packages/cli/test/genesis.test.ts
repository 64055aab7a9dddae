import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

const PLAIN = "--insecure-plain-keys";
const ROLES = [
  ["--role", "registrar"],
  ["--role", "issuer", "--issues", "EUR"],
  ["--role", "attestor", "--attests", "EUR"],
  [],
];

/** Four organisations, each with a home of its own, and one file that goes round. */
async function ceremony(file: string): Promise<void> {
  await user.run(
    "genesis",
    "new",
    file,
    "--name",
    "mint",
    "--currency",
    "EUR:2",
    "--parameter",
    "quotaOps=5000",
  );
  for (const [i, roles] of ROLES.entries()) {
    const home = ["--home", join(user.directory, `org-${i}`)];
    const legal = join(user.directory, `register-${i}.txt`);
    writeFileSync(legal, `Organisation ${i}`);
    for (const key of ["org", "validator", "cold"]) await user.run(...home, "key", "new", key, PLAIN);
    const who = [
      "--as",
      "org",
      "--name",
      `Org ${i}`,
      "--country",
      "DE",
      "--legal",
      legal,
      "--cold-key",
      "cold",
    ];
    expect(await user.run(...home, "genesis", "add-participant", file, ...who, ...roles)).toMatchObject({
      code: EXIT.ok,
      err: "",
    });
    const added = await user.run(
      ...home,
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

test("N-120 four homes make one genesis, and a light client believes it", async () => {
  const file = join(user.directory, "genesis.json");
  await ceremony(file);
  const shown = await user.run("genesis", "show", file);
  expect(shown.out).toMatch(/complete: it begins mint-[0-9a-f]{16};/);
  const json = JSON.parse((await user.run("genesis", "show", file, "--json")).out);
  expect(json.signatures).toHaveLength(13);
  const added = await user.run(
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

test("N-120 an entry that somebody else has added is signed by its key, and by no other", async () => {
  const file = join(user.directory, "genesis.json");
  await ceremony(file);
  for (const name of ["late", "other"]) await user.run("key", "new", name, PLAIN);
  const { publicKey } = JSON.parse((await user.run("key", "show", "late", "--json")).out);
  const legal = ["--legal", "ab".repeat(32)];
  const who = ["--as", publicKey, "--name", "Late", "--country", "FR", ...legal, "--json"];
  const added = await user.run("genesis", "add-participant", file, ...who);
  expect(JSON.parse(added.out)).toMatchObject({ signed: 0, missing: 1 });
  expect((await user.run("genesis", "show", file)).out).toContain("GENESIS_PROOF");
  expect(await user.run("genesis", "sign", file, "--as", "other")).toMatchObject({ code: EXIT.missing });
  const signed = await user.run("genesis", "sign", file, "--as", "late", "--json");
  expect(JSON.parse(signed.out)).toMatchObject({
    signed: 1,
    missing: 0,
    chainId: expect.stringMatching(/^mint-/),
  });
});

test("N-120 a genesis is never written over, and what is wrong leaves the file as it was", async () => {
  const file = join(user.directory, "genesis.json");
  await ceremony(file);
  const before = readFileSync(file, "utf8");
  const wrong: readonly (readonly [readonly string[], string])[] = [
    [["new", file, "--name", "mint"], "is there already"],
    [["new", `${file}2`, "--name", "Mint"], "GENESIS_INVALID"],
    [["new", `${file}2`, "--name", "mint", "--currency", "EUR"], "EUR:2"],
    [["new", `${file}2`, "--name", "mint", "--parameter", "quotaOp=5"], "is quotaOps meant?"],
    [
      ["add-participant", file, "--as", "x", "--name", "X", "--country", "DE", "--legal", "nowhere"],
      "touchmark key list",
    ],
    [
      ["add-validator", file, "--key", "ab".repeat(32), "--participant", "cd".repeat(32)],
      "stands for a participant",
    ],
    [["show", join(user.directory, "register-0.txt")], "no JSON"],
  ];
  for (const [argv, hint] of wrong) {
    const { code, err } = await user.run("genesis", ...argv);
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
  expect((await user.run("genesis", "add-participant", file, ...role)).err).toContain("is maker meant?");
  expect(readFileSync(file, "utf8")).toBe(before);
});

test("N-125 networks are kept by name, one is in use, and a flag says another one for once", async () => {
  const add = (name: string, url: string) => user.run("network", "add", name, "--node", url);
  expect((await user.run("network", "list")).out).toContain("touchmark network add");
  await add("mint", "http://127.0.0.1:1");
  await add("test", "http://127.0.0.1:2");
  const inUse = async () =>
    (await user.run("network", "list")).out.split("\n").find((it) => it.startsWith("*"));
  expect(await inUse()).toContain("mint");
  // No variable names a node.
  const none = { TOUCHMARK_NODE: undefined };
  expect((await user.runIn({ env: none }, "status")).err).toContain("127.0.0.1:1");
  expect((await user.runIn({ env: none }, "status", "--network", "test")).err).toContain("127.0.0.1:2");
  expect((await user.runIn({ env: { ...none, TOUCHMARK_NETWORK: "test" } }, "status")).err).toContain(
    "127.0.0.1:2",
  );
  await user.run("network", "use", "test");
  expect(await inUse()).toContain("test");
  expect((await user.run("network", "use", "tset")).err).toContain("is test meant?");
  await user.run("network", "remove", "test");
  expect((await user.run("network", "list")).out).not.toContain("test");
  expect(await user.run("network", "add", "none")).toMatchObject({ code: EXIT.usage });
});

test("N-127 a shell completes nouns, verbs, flags and what flags choose from", async () => {
  const file = join(user.directory, "completion");
  writeFileSync(file, (await user.run("completion", "bash")).out);
  const complete = (...words: readonly string[]) => {
    const script = `. "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _touchmark; echo "\${COMPREPLY[*]}"`;
    return spawnSync("bash", ["-c", script, file, "touchmark", ...words], { encoding: "utf8" }).stdout.trim();
  };
  expect(complete("gen")).toBe("genesis");
  expect(complete("pay", "tr")).toBe("transfer");
  expect(complete("pay", "transfer", "--am")).toBe("--amount");
  expect(complete("--json", "pay", "transfer", "--wait", "")).toBe("received final");
  expect(complete("completion", "")).toContain("bash zsh fish");
  for (const shell of ["zsh", "fish"]) {
    const { code, out } = await user.run("completion", shell);
    expect(code).toBe(EXIT.ok);
    expect(out).toContain('" pay transfer"');
  }
  expect((await user.run("completion", "tcsh")).code).toBe(EXIT.usage);
});
