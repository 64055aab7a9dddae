import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { operationTexts } from "@touchmark/client/text";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { group } from "../src/terminal/groups.ts";
import { helpOf, parser } from "./support/parser.ts";
import { ACCOUNT } from "./support/stub-api.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

const PLAIN = "--insecure-plain-keys";
const PAY = [
  "chain",
  "op",
  "pay",
  "transfer",
  "--to",
  ACCOUNT,
  "--currency",
  "EUR",
  "--amount",
  "5",
] as const;

describe("keys", () => {
  test("a key can be created, listed, shown, exported and imported", async () => {
    expect((await user.run("key", "list")).out).toContain("touchmark key create");
    const created = await user.run("key", "create", "mine", PLAIN);
    expect(created).toMatchObject({ code: EXIT.ok, err: "" });
    const secret = (await user.run("key", "export", "mine", "--secret")).out.trim();
    const imported = await user.runIn({ input: `${secret}\n` }, "key", "import", "copy", "-", PLAIN);
    expect(imported.code).toBe(EXIT.ok);
    const listed = (await user.run("--json", "key", "list")).out
      .trim()
      .split("\n")
      .map((it) => JSON.parse(it));
    expect(listed.map((it) => it.name)).toEqual(["copy", "mine"]);
    expect(listed[0].publicKey).toBe(listed[1].publicKey);
    expect((await user.run("key", "show", "mine")).out).toContain(listed[0].publicKey);
  });

  test("a new passphrase is prompted twice, and can later come from a file or the environment", async () => {
    const typedTwice = { typed: ["insecure test passphrase", "insecure test passphrase"] };
    expect((await user.runIn(typedTwice, "key", "create", "a")).code).toBe(EXIT.ok);
    expect(user.questions).toHaveLength(2);
    const file = join(user.directory, "phrase");
    writeFileSync(file, "insecure test passphrase\n");
    const byFile = await user.run("key", "export", "a", "--secret", "--passphrase-file", file);
    const byEnv = await user.runIn(
      { env: { TOUCHMARK_PASSPHRASE: "insecure test passphrase" } },
      "key",
      "export",
      "a",
      "--secret",
    );
    expect(byFile.out).toMatch(/^[0-9a-f]{64}\n$/);
    expect(byEnv.out).toBe(byFile.out);
  });

  test("a mismatched, missing, empty or wrong passphrase fails and writes no key", async () => {
    expect((await user.runIn({ typed: ["a", "b"] }, "key", "create", "k")).err).toContain(
      "PASSPHRASE_MISMATCH",
    );
    expect(await user.run("key", "create", "k")).toMatchObject({ code: EXIT.key });
    expect(await user.runIn({ typed: [""] }, "key", "create", "k")).toMatchObject({ code: EXIT.usage });
    expect((await user.run("--json", "key", "list")).out).toBe("");
    await user.runIn(
      { typed: ["insecure test passphrase", "insecure test passphrase"] },
      "key",
      "create",
      "k",
    );
    expect(await user.runIn({ typed: ["wrong"] }, "key", "export", "k", "--secret")).toMatchObject({
      code: EXIT.key,
    });
  });

  test("overwriting a key, path traversal and loose permissions are rejected", async () => {
    await user.run("key", "create", "mine", PLAIN);
    const before = readFileSync(join(user.directory, ".touchmark/keys/mine.json"), "utf8");
    expect(await user.run("key", "create", "mine", PLAIN)).toMatchObject({ code: EXIT.key });
    expect(readFileSync(join(user.directory, ".touchmark/keys/mine.json"), "utf8")).toBe(before);
    expect(await user.run("key", "create", "../mine", PLAIN)).toMatchObject({ code: EXIT.usage });
    expect(await user.run("key", "show", "other")).toMatchObject({ code: EXIT.notFound });
    expect(await user.run("key", "export", "mine")).toMatchObject({ code: EXIT.usage, out: "" });
    chmodSync(join(user.directory, ".touchmark/keys/mine.json"), 0o644);
    expect(await user.run("key", "show", "mine")).toMatchObject({ code: EXIT.key });
    expect(await user.runIn({ input: "12" }, "key", "import", "x", "-")).toMatchObject({ code: EXIT.usage });
  });
});

test("N-66 validator replace uses a node's key file", async () => {
  await user.run("key", "create", "operator", PLAIN);
  await user.run("key", "create", "node", PLAIN);
  const [file, actorFlags] = [
    join(user.directory, ".touchmark/keys/node.json"),
    ["--as", "operator", "--for", ACCOUNT],
  ];
  const signed = await user.run("node", "validator", "replace", file, ...actorFlags, "--sign-only");
  const decoded = await user.runIn({ input: signed.out }, "chain", "tx", "decode", "-", "--json");
  const key = (await user.run("key", "show", "node", "--public")).out.trim();
  const proof = expect.stringMatching(/^[0-9a-f]{128}$/);
  expect(JSON.parse(decoded.out).ops).toEqual([
    { kind: "validator.rotate", key: "00".repeat(32), newKey: key, proof },
  ]);
});

describe("operations and transactions", () => {
  test("an operation is signed, submitted and can be looked up", async () => {
    await user.run("key", "create", "mine", PLAIN);
    const paid = await user.run(...PAY, "--json");
    expect(paid).toMatchObject({ code: EXIT.ok, err: "" });
    const { txid, status } = JSON.parse(paid.out);
    expect(status).toBe("ok");
    const lookup = await user.run("chain", "tx", "get", txid);
    expect(lookup.out).toContain("fromTime");
    expect(lookup.out).toMatch(/^Acme +2027-\S+Z +-1\.000 ms$/m);
    expect(JSON.parse((await user.run("chain", "tx", "get", txid, "--json")).out)).toMatchObject({
      txid,
      height: 1,
    });
    expect((await user.run(...PAY.slice(0, -1), "6", "--wait", "received")).code).toBe(0);
    expect((await user.run("pay", "balance", ACCOUNT)).out).toContain("0.11");
  });

  test("a transaction signed offline can be decoded, and sending it twice executes it once", async () => {
    await user.run("key", "create", "mine", PLAIN);
    const ops = JSON.stringify({ kind: "pay.transfer", to: ACCOUNT, currency: "EUR", amount: 9 });
    const signed = await user.runIn(
      { input: ops },
      "chain",
      "tx",
      "sign",
      "-",
      "--chain",
      "story-0011223344556677",
    );
    const decoded = await user.runIn({ input: signed.out }, "chain", "tx", "decode", "-", "--json");
    expect(JSON.parse(decoded.out)).toMatchObject({ isSigned: true, chainId: "story-0011223344556677" });
    const file = join(user.directory, "signed.txt");
    writeFileSync(file, signed.out);
    const first = await user.run("chain", "tx", "send", file, "--json");
    expect(await user.run("chain", "tx", "send", file, "--json")).toEqual(first);
    expect((await user.run("pay", "balance", ACCOUNT)).out).toContain("0.09");
    const unsent = await user.run(...PAY, "--sign-only");
    expect((await user.runIn({ input: unsent.out }, "chain", "tx", "decode", "-")).out).toContain("isSigned");
  });

  test("every operation has a command and appears in op list", async () => {
    const listed = (await user.run("chain", "op", "list")).out;
    const op = group(await parser(), "chain op");
    for (const { name, fields } of operationTexts()) {
      expect(listed).toContain(name);
      const help = helpOf(group(op, name.replace(".", " ")));
      for (const field of fields) {
        const flag = field.name.replaceAll(/[A-Z]/g, (it) => `-${it.toLowerCase()}`);
        expect(help).toContain(`--${flag === "channel" ? "channel-id" : flag} <value>`);
      }
    }
  });

  test.each<[string, readonly string[], string]>([
    ["an unknown operation", ["chain", "op", "pay", "transfr"], "Did you mean transfer?"],
    [
      "an invalid id",
      ["chain", "op", "pay", "transfer", "--to", "bob", "--currency", "EUR", "--amount", "1"],
      "--trust",
    ],
    ["an invalid number", [...PAY.slice(0, -1), "1.5"], "number"],
    ["a missing field", ["chain", "op", "pay", "transfer"], "--to"],
    ["an invalid --for", [...PAY, "--for", "bob"], "--trust"],
    ["an invalid --valid-for", [...PAY, "--valid-for", "0s"], "--valid-for"],
    ["a --valid-for without a unit", [...PAY, "--valid-for", "30"], "with a unit, from 1s to 1h"],
    ["an invalid txid", ["chain", "tx", "get", "12"], "64 hexadecimal"],
    ["invalid transaction", ["chain", "tx", "decode", "-"], "invalid transaction"],
    ["an empty operations file", ["chain", "tx", "sign", "-"], "not valid JSON"],
    ["a missing file", ["chain", "tx", "send", "nowhere"], "cannot read"],
    ["an invalid cursor", ["chain", "events", "--from", "5"], "height.index"],
    ["an invalid height", ["chain", "block", "first"], "invalid height"],
    ["an invalid timeout", ["--timeout", "soon", "chain", "status"], "--timeout"],
    ["an invalid node URL", ["--node", "localhost", "chain", "status"], "http://"],
  ])("%s is a usage error with a hint", async (_, argv, hint) => {
    await user.run("key", "create", "mine", PLAIN);
    const { code, err } = await user.run(...argv);
    expect({ code, hint: err.includes(hint) ? hint : err }).toEqual({ code: EXIT.usage, hint });
  });

  test("--as is required unless there is exactly one key", async () => {
    expect((await user.run(...PAY)).err).toContain("touchmark key create");
    await user.run("key", "create", "a", PLAIN);
    await user.run("key", "create", "b", PLAIN);
    expect((await user.run(...PAY)).err).toContain("--as");
    expect((await user.run(...PAY, "--as", "b")).code).toBe(EXIT.ok);
  });
});

describe("queries", () => {
  test.each<[readonly string[], string]>([
    [["chain", "status"], "story-0011223344556677"],
    [["chain", "block"], "No blocks yet"],
    [["chain", "block", "1"], "stateRoot"],
    [["chain", "validators"], "MEMBER"],
    [["chain", "peers"], "inbound"],
    [["chain", "peers"], "role"],
    [["chain", "clocks"], " 0 ms"],
    [["chain", "clocks", "--json"], '"offset":-42'],
    [["pay", "balance", ACCOUNT], "No balances"],
  ])("%j prints readable output", async (argv, expected) => {
    const { code, out, err } = await user.run(...argv);
    expect({ code, err, out: out.includes(expected) ? expected : out }).toEqual({
      code: EXIT.ok,
      err: "",
      out: expected,
    });
  });

  test.each(["peers", "clocks"])("chain %s has the name first in a table, and last in CSV", async (verb) => {
    expect((await user.run("chain", verb)).out).toMatch(/^name +key /);
    expect((await user.run("chain", verb, "--csv")).out).toMatch(/^\W*key,.*,name\r?$/m);
  });

  test("--json prints one complete object per line", async () => {
    const [status, peer] = [
      await user.run("chain", "status", "--json"),
      await user.run("chain", "peers", "--json"),
    ];
    expect(JSON.parse(status.out)).toMatchObject({ peers: 3, validators: 4 });
    const [first = "", ban = ""] = peer.out.split("\n");
    expect(JSON.parse(first)).toMatchObject({ framesIn: 3, score: 60 });
    expect(JSON.parse(ban)).toMatchObject({ target: "192.0.2.7", reason: "HANDSHAKE" });
  });

  test("control characters from a node never reach the terminal", async () => {
    const { out } = await user.run("chain", "peers");
    expect(out).not.toContain("\u001b");
    expect(out).toContain("\ufffd[2Jgone");
  });

  test("N-84 events starts after --from and stops at --limit", async () => {
    const { code, out } = await user.run("chain", "events", "--from", "7.1", "--limit", "2");
    expect({ code, out }).toEqual({
      code: EXIT.ok,
      out: "7.2  currency.paused  currency=EUR\n7.3  currency.paused  currency=EUR\n",
    });
    const json = await user.run("chain", "events", "--from", "0.0", "--limit", "1", "--json");
    expect(json.code).toBe(EXIT.ok);
  });

  test("each failure has its exit code, and --json prints the error as an object", async () => {
    const unreachable = await user.run("--node", "http://127.0.0.1:1", "chain", "status", "--json");
    expect(unreachable.code).toBe(EXIT.unreachable);
    expect(JSON.parse(unreachable.err)).toMatchObject({ error: "NODE_UNREACHABLE" });
    expect(await user.run("chain", "tx", "get", "00".repeat(32))).toMatchObject({ code: EXIT.notFound });
    expect(await user.run("participant", "show", ACCOUNT)).toMatchObject({ code: EXIT.notFound });
  });
});

describe("chips", () => {
  test("a chip can be created, shown and tampered with, but not overwritten", async () => {
    const file = join(user.directory, "chip.json");
    const created = JSON.parse((await user.run("unit", "chip", "create", file, "--json")).out);
    expect(JSON.parse((await user.run("unit", "chip", "show", file, "--json")).out)).toMatchObject({
      ...{ uid: created.uid, publicKey: created.publicKey },
      ...{ profile: "counter", algorithm: "p256", counter: 0, isOpened: false },
    });
    expect((await user.run("unit", "chip", "tamper", file)).code).toBe(EXIT.ok);
    expect((await user.run("unit", "chip", "show", file)).out).toContain("true");
    expect(await user.run("unit", "chip", "create", file)).toMatchObject({ code: EXIT.key });
  });
});

describe("the journal", () => {
  test("a payment is not signed again after its output was lost, with or without a new idempotency key", async () => {
    await user.run("key", "create", "mine", PLAIN);
    const pay = ["chain", "op", "pay", "transfer", "--currency", "EUR", "--amount", "5", "--to", ACCOUNT];
    const lost = await user.runIn({ outputError: new Error("disk full") }, ...pay);
    expect(lost).toMatchObject({ code: EXIT.internal, err: expect.stringContaining("disk full") });
    expect((await user.run(...pay, "--once", "retry")).code).toBe(EXIT.pending);
    expect(JSON.parse((await user.run(...pay, "--json")).out).isResent).toBe(true);
    expect(JSON.parse((await user.run(...pay, "--once", "retry", "--json")).out).isResent).toBe(false);
  });

  test("a command with an unknown outcome is resent, also with a relative time, until it is forgotten", async () => {
    await user.run("key", "create", "mine", PLAIN);
    const parties = ["--releaser", ACCOUNT, "--payee", ACCOUNT];
    const hold = [
      "chain",
      "op",
      "pay",
      "hold",
      "--currency",
      "EUR",
      "--amount",
      "5",
      ...parties,
      "--until",
      "+1h",
    ];
    const interrupt = async () => {
      expect((await user.runIn({ interrupted: AbortSignal.abort() }, ...hold)).code).toBe(EXIT.pending);
      return JSON.parse((await user.run("chain", "tx", "pending", "--json")).out).txid;
    };
    const first = await interrupt();
    expect(JSON.parse((await user.run(...hold, "--json")).out)).toMatchObject({
      txid: first,
      isResent: true,
    });
    const second = await interrupt();
    expect(second).not.toBe(first);
    expect((await user.run("chain", "tx", "forget", second)).code).toBe(EXIT.ok);
    expect(JSON.parse((await user.run(...hold, "--json")).out).isResent).toBe(false);
  });
});
