import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OPERATIONS } from "@touchmark/client";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { ACCOUNT } from "./support/stub-api.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

const PLAIN = "--insecure-plain-keys";
const PAY = ["pay", "transfer", "--to", ACCOUNT, "--currency", "EUR", "--amount", "5"] as const;

describe("N-93 keys", () => {
  test("N-93 a key is made, listed, shown, exported and imported, and is the same key again", async () => {
    expect((await user.run("key", "list")).out).toContain("touchmark key new");
    const made = await user.run("key", "new", "mine", PLAIN);
    expect(made).toMatchObject({ code: EXIT.ok, err: "" });
    const secret = (await user.run("key", "export", "mine", "--secret")).out.trim();
    const again = await user.runIn({ input: `${secret}\n` }, "key", "import", "copy", "-", PLAIN);
    expect(again.code).toBe(EXIT.ok);
    const listed = (await user.run("--json", "key", "list")).out
      .trim()
      .split("\n")
      .map((it) => JSON.parse(it));
    expect(listed.map((it) => it.name)).toEqual(["copy", "mine"]);
    expect(listed[0].publicKey).toBe(listed[1].publicKey);
    expect((await user.run("key", "show", "mine")).out).toContain(listed[0].publicKey);
  });

  test("N-93 a passphrase is asked for twice, or comes by the variable, or by a file; and opens the key", async () => {
    const two = { typed: ["correct horse", "correct horse"] };
    expect((await user.runIn(two, "key", "new", "a")).code).toBe(EXIT.ok);
    expect(user.questions).toHaveLength(2);
    const file = join(user.directory, "phrase");
    writeFileSync(file, "correct horse\n");
    const byFile = await user.run("key", "export", "a", "--secret", "--passphrase-file", file);
    const byEnv = await user.runIn(
      { env: { TOUCHMARK_PASSPHRASE: "correct horse" } },
      "key",
      "export",
      "a",
      "--secret",
    );
    expect(byFile.out).toMatch(/^[0-9a-f]{64}\n$/);
    expect(byEnv.out).toBe(byFile.out);
  });

  test("N-93 differing, missing, empty and wrong passphrases are told apart, and write nothing", async () => {
    expect((await user.runIn({ typed: ["a", "b"] }, "key", "new", "k")).err).toContain("PASSPHRASE_DIFFERS");
    expect(await user.run("key", "new", "k")).toMatchObject({ code: EXIT.key });
    expect(await user.runIn({ typed: [""] }, "key", "new", "k")).toMatchObject({ code: EXIT.usage });
    expect((await user.run("--json", "key", "list")).out).toBe("");
    await user.runIn({ typed: ["right", "right"] }, "key", "new", "k");
    expect(await user.runIn({ typed: ["wrong"] }, "key", "export", "k", "--secret")).toMatchObject({
      code: EXIT.key,
    });
  });

  test("N-93 a key is never written over, names lead nowhere else, and others' reading is refused", async () => {
    await user.run("key", "new", "mine", PLAIN);
    const before = readFileSync(join(user.directory, ".touchmark/keys/mine.json"), "utf8");
    expect(await user.run("key", "new", "mine", PLAIN)).toMatchObject({ code: EXIT.key });
    expect(readFileSync(join(user.directory, ".touchmark/keys/mine.json"), "utf8")).toBe(before);
    expect(await user.run("key", "new", "../mine", PLAIN)).toMatchObject({ code: EXIT.usage });
    expect(await user.run("key", "show", "other")).toMatchObject({ code: EXIT.missing });
    expect(await user.run("key", "export", "mine")).toMatchObject({ code: EXIT.usage, out: "" });
    chmodSync(join(user.directory, ".touchmark/keys/mine.json"), 0o644);
    expect(await user.run("key", "show", "mine")).toMatchObject({ code: EXIT.key });
    expect(await user.runIn({ input: "12" }, "key", "import", "x", "-")).toMatchObject({ code: EXIT.usage });
  });
});

test("N-66 the key of a node's home is proven for an account, and takes over the seat that this one has", async () => {
  await user.run("key", "new", "operator", PLAIN);
  await user.run("key", "new", "node", PLAIN);
  const [file, who] = [
    join(user.directory, ".touchmark/keys/node.json"),
    ["--as", "operator", "--for", ACCOUNT],
  ];
  const proven = JSON.parse((await user.run("validator", "proof", file, ...who, "--json")).out);
  expect(proven).toMatchObject({ participant: ACCOUNT, proof: expect.stringMatching(/^[0-9a-f]{128}$/) });
  const signed = await user.run("validator", "replace", file, ...who, "--dry-run");
  const decoded = await user.runIn({ input: signed.out }, "tx", "decode", "-", "--json");
  const { key, proof } = proven;
  expect(JSON.parse(decoded.out).ops).toEqual([
    { kind: "validator.rotate", key: "00".repeat(32), newKey: key, proof },
  ]);
});

describe("N-92 operations and transactions", () => {
  test("N-92 an operation is signed, sent, final, and found again", async () => {
    await user.run("key", "new", "mine", PLAIN);
    const paid = await user.run(...PAY, "--json");
    expect(paid).toMatchObject({ code: EXIT.ok, err: "" });
    const { txid, status } = JSON.parse(paid.out);
    expect(status).toBe("ok");
    const got = await user.run("tx", "get", txid);
    expect(got.out).toContain("fromTime");
    expect(got.out).toContain("-1000000 ns");
    expect(JSON.parse((await user.run("tx", "get", txid, "--json")).out)).toMatchObject({ txid, height: 1 });
    expect(
      (
        await user.run(
          "op",
          "pay.transfer",
          `to=${ACCOUNT}`,
          "currency=EUR",
          "amount=6",
          "--wait",
          "received",
        )
      ).code,
    ).toBe(0);
    expect((await user.run("pay", "balance", ACCOUNT)).out).toContain("11");
  });

  test("N-92 what is signed apart from the network is decoded, and sent later; twice is once", async () => {
    await user.run("key", "new", "mine", PLAIN);
    const ops = JSON.stringify({ kind: "pay.transfer", to: ACCOUNT, currency: "EUR", amount: 9 });
    const signed = await user.runIn({ input: ops }, "tx", "sign", "-", "--chain", "story-0011223344556677");
    const decoded = await user.runIn({ input: signed.out }, "tx", "decode", "-", "--json");
    expect(JSON.parse(decoded.out)).toMatchObject({ isSigned: true, chainId: "story-0011223344556677" });
    const file = join(user.directory, "signed.txt");
    writeFileSync(file, signed.out);
    const first = await user.run("tx", "send", file, "--json");
    expect(await user.run("tx", "send", file, "--json")).toEqual(first);
    expect((await user.run("pay", "balance", ACCOUNT)).out).toContain("9");
    const dry = await user.run(...PAY, "--dry-run");
    expect((await user.runIn({ input: dry.out }, "tx", "decode", "-")).out).toContain("isSigned");
  });

  test("N-92 every operation of the ledger is a command of its noun, and every one is in op --list", async () => {
    const listed = (await user.run("op", "--list")).out;
    for (const { name, fields } of OPERATIONS) {
      expect(listed).toContain(name);
      const help = await user.run(...name.split("."), "--help");
      expect(help.code, name).toBe(EXIT.ok);
      for (const field of fields) {
        const flag = field.name.replaceAll(/[A-Z]/g, (it) => `-${it.toLowerCase()}`);
        expect(help.out).toContain(`--${flag} <value>`);
      }
    }
  });

  test.each<[string, readonly string[], string]>([
    ["an unknown operation", ["op", "pay.transfr", "to=x"], "is pay.transfer meant?"],
    ["an unknown field", ["op", "pay.transfer", "tu=x"], "is to meant?"],
    ["no field at all", ["op", "pay.transfer", "to"], "name=value"],
    ["a wrong id", ["pay", "transfer", "--to", "bob", "--currency", "EUR", "--amount", "1"], "acct1"],
    ["a wrong number", [...PAY.slice(0, -1), "1.5"], "number"],
    ["a missing field", ["pay", "transfer"], "--to"],
    ["a wrong actor", [...PAY, "--for", "bob"], "acct1"],
    ["a wrong validity", [...PAY, "--valid-for", "0"], "--valid-for"],
    ["no txid", ["tx", "get", "12"], "64 hexadecimal"],
    ["no transaction", ["tx", "decode", "-"], "no transaction"],
    ["no operation", ["tx", "sign", "-"], "no JSON"],
    ["a file that isn't there", ["tx", "send", "nowhere"], "can't be read"],
    ["no cursor", ["events", "--from", "5"], "height.index"],
    ["no height", ["block", "first"], "a height"],
    ["no time", ["--timeout", "soon", "status"], "--timeout"],
    ["no address", ["--node", "localhost", "status"], "http://"],
  ])("N-91 %s is a mistake of the command line that says what is wanted", async (_, argv, hint) => {
    await user.run("key", "new", "mine", PLAIN);
    const { code, err } = await user.run(...argv);
    expect({ code, hint: err.includes(hint) ? hint : err }).toEqual({ code: EXIT.usage, hint });
  });

  test("N-92 which key signs must be clear", async () => {
    expect((await user.run(...PAY)).err).toContain("touchmark key new");
    await user.run("key", "new", "a", PLAIN);
    await user.run("key", "new", "b", PLAIN);
    expect((await user.run(...PAY)).err).toContain("--as");
    expect((await user.run(...PAY, "--as", "b")).code).toBe(EXIT.ok);
  });
});

describe("N-90 what a node says", () => {
  test.each<[readonly string[], string]>([
    [["status"], "story-0011223344556677"],
    [["block"], "no block yet"],
    [["block", "1"], "stateRoot"],
    [["validators"], "ACTIVE"],
    [["peers"], "inbound"],
    [["clocks"], "-42"],
    [["pay", "balance", ACCOUNT], "nothing"],
  ])("N-90 %j is a table for people", async (argv, want) => {
    const { code, out, err } = await user.run(...argv);
    expect({ code, err, out: out.includes(want) ? want : out }).toEqual({
      code: EXIT.ok,
      err: "",
      out: want,
    });
  });

  test("N-90 with --json every line is an object, of the whole", async () => {
    const [status, peer] = [await user.run("status", "--json"), await user.run("peers", "--json")];
    expect(JSON.parse(status.out)).toMatchObject({ peers: 3, validators: 4 });
    const [first = "", ban = ""] = peer.out.split("\n");
    expect(JSON.parse(first)).toMatchObject({ framesIn: 3, score: 60 });
    expect(JSON.parse(ban)).toMatchObject({ who: "192.0.2.7", why: "GREETING" });
  });

  test("N-90 what a stranger wrote never steers the terminal", async () => {
    const { out } = await user.run("peers");
    expect(out).not.toContain("\u001b");
    expect(out).toContain("\ufffd[2Jgone");
  });

  test("N-84 events are told from a cursor on, so many as are wanted", async () => {
    const { code, out } = await user.run("events", "--from", "7.1", "--limit", "2");
    expect({ code, out }).toEqual({
      code: EXIT.ok,
      out: "7.2  currency.paused  currency=EUR\n7.3  currency.paused  currency=EUR\n",
    });
    const json = await user.run("events", "--from", "0.0", "--limit", "1", "--json");
    expect(json.code).toBe(EXIT.ok);
  });

  test("N-91 each failure has its exit code, and with --json its error is an object", async () => {
    const away = await user.run("--node", "http://127.0.0.1:1", "status", "--json");
    expect(away.code).toBe(EXIT.unreachable);
    expect(JSON.parse(away.err)).toMatchObject({ error: "NODE_UNREACHABLE" });
    expect(await user.run("tx", "get", "00".repeat(32))).toMatchObject({ code: EXIT.missing });
    expect(await user.run("participant", "show", ACCOUNT)).toMatchObject({ code: EXIT.missing });
  });
});

describe("N-97 chips", () => {
  const seal = "seal1qyqszqgpqyqszqgpqyqszqgpqyqszqgp2c3hy3";
  const unit = "unit1qgpqyqszqgpqyqszqgpqyqszqgpqyqsz7nf64r";

  test("N-97 a chip is made, shown, opened, and refuses to be made again", async () => {
    const file = join(user.directory, "chip.json");
    const made = JSON.parse((await user.run("chip", "new", file, "--json")).out);
    expect(JSON.parse((await user.run("chip", "show", file, "--json")).out)).toMatchObject({
      ...{ uid: made.uid, publicKey: made.publicKey },
      ...{ profile: "counter", algorithm: "p256", counter: 0, isOpened: false },
    });
    expect((await user.run("chip", "tamper", file)).code).toBe(EXIT.ok);
    expect((await user.run("chip", "show", file)).out).toContain("true");
    expect(await user.run("chip", "new", file)).toMatchObject({ code: EXIT.key });
  });

  test("N-97 what it answers is signed and sent, or printed", async () => {
    const file = join(user.directory, "chip.json");
    await user.run("chip", "new", file);
    await user.run("key", "new", "mine", PLAIN);
    const as = ["--for", ACCOUNT] as const;
    expect((await user.run(...PAY)).code).toBe(EXIT.ok);
    expect(await user.run("chip", "provision", file, ...as)).toMatchObject({ code: EXIT.ok, err: "" });
    const bind = ["chip", "bind", file, "--seal", seal, "--unit", unit, "--slot", "lid", "--dry-run", ...as];
    const bound = await user.runIn({ input: (await user.run(...bind)).out }, "tx", "decode", "-");
    expect(bound.out).toContain("seal.bind");
    const prove = ["chip", "prove", file, "--seal", seal, ...as];
    expect(await user.run(...prove)).toMatchObject({ code: EXIT.ok, err: "" });
    expect(JSON.parse((await user.run("chip", "show", file, "--json")).out).counter).toBe(3);
    expect(await user.run(...prove, "--purpose", "receive")).toMatchObject({ code: EXIT.usage });
    expect(await user.run("chip", "prove", file, "--seal", unit, ...as)).toMatchObject({ code: EXIT.usage });
  });
});
