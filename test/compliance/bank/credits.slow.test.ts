import { readdirSync, utimesSync, writeFileSync } from "node:fs";
import { DAY, hexToBytes, must, Prng, toDigest } from "@touchmark/core";
import { reconcile, resumePayments } from "@touchmark/integrations";
import { inGroups } from "@touchmark/standards/bank";
import { payerAccounts, recoveryCount, SINGLETON_KEY } from "@touchmark/state";
import { recoveryTransferText } from "@touchmark/tasks/internal/payments";
import { expect, test } from "vitest";
import { OWN_IBAN } from "../../../packages/integrations/test/bank/support.ts";
import { admission, code, newCode, newKey } from "../../../packages/state/test/modules/identity/world.ts";
import { close } from "../../../packages/state/test/refusals/cases.ts";
import { amount } from "../../../packages/state/test/support/money.ts";
import { notificationXml, PAYER_IBAN, PAYER_NAME, statementXml } from "../../support/bank-files.ts";
import { bankLedger, TestIssuer } from "./issuer.ts";

function setup() {
  const issuer = new TestIssuer();
  const credit = (ref: string, more = {}) => ({
    amount: "10.00",
    ref,
    text: issuer.reference("Cy"),
    ...more,
  });
  const incoming = () => issuer.bank.store.incoming(issuer.reference("Cy"), 10);
  const assign = (name: string) =>
    issuer.bank.store.assign(issuer.reviewIds[0] ?? "", issuer.ledger.id(name));
  return { issuer, credit, incoming, assign };
}

test("a credit in both camt.054 and camt.053 is minted once, and only from the statement", async () => {
  const { issuer, credit, incoming } = setup();
  await issuer.run(notificationXml([credit("A")]), statementXml([credit("B", { status: "PDNG" })]));
  expect([issuer.free("Cy"), incoming()]).toEqual([0, [1_000, 1_000]]);
  await issuer.run(statementXml([credit("A")]), notificationXml([credit("A")]));
  expect([issuer.free("Cy"), incoming()]).toEqual([1_000, [1_000]]);
  await issuer.run(statementXml([credit("B")]));
  expect([issuer.free("Cy"), incoming(), issuer.review]).toEqual([2_000, [], []]);
});

test("overlapping statements mint each credit once, and two equal payments on one day are both minted", async () => {
  const { issuer, credit } = setup();
  await issuer.run(
    statementXml([credit("A"), credit("B")]),
    statementXml([credit("B"), credit("C")], { id: "S2" }),
  );
  expect([issuer.free("Cy"), issuer.review]).toEqual([3_000, []]);
});

test("a statement for another account mints nothing, and is kept", async () => {
  const { issuer, credit } = setup();
  await issuer.run(statementXml([credit("A")], { iban: PAYER_IBAN, balance: "10" }));
  expect([issuer.free("Cy"), issuer.review, issuer.bank.store.balance]).toEqual([0, [], undefined]);
  expect(readdirSync(issuer.path("inbox", "rejected"))).toHaveLength(1);
});

test("a malformed file mints nothing, and is rejected once it has stopped changing", async () => {
  const { issuer, credit } = setup();
  const path = issuer.path("inbox", "bad.xml");
  writeFileSync(path, statementXml([credit("A"), credit("B", { amount: "-1" })]));
  await issuer.run();
  expect(readdirSync(issuer.path("inbox"))).toEqual(["bad.xml"]);
  utimesSync(path, 0, 0);
  await issuer.run();
  expect([issuer.free("Cy"), readdirSync(issuer.path("inbox", "rejected"))]).toEqual([0, ["bad.xml"]]);
});

test.each(["before", "after"] as const)(
  "BK-1 a crash %s the mint executes leaves one mint",
  async (crash) => {
    const { issuer, credit } = setup();
    issuer.crash = crash;
    await expect(issuer.run(statementXml([credit("A")]))).rejects.toThrow("crashed");
    await issuer.run();
    expect([issuer.free("Cy"), issuer.review, issuer.bank.store.entries("new")]).toEqual([1_000, [], []]);
  },
);

test.each([1, 2, 3])(
  "BK-1 no order of imports, crashes and lost databases mints twice (seed %i)",
  async (seed) => {
    const [{ issuer, credit }, prng] = [setup(), new Prng(seed)];
    const details = [credit("", { amount: "1" }), credit("", { amount: "2", text: issuer.reference("Max") })];
    const [a, b, c] = [credit("A"), credit("B"), credit("C", { amount: "3", details })];
    const files = [statementXml([a, b]), statementXml([c, b], { id: "S2" }), notificationXml([a, c])];
    for (let step = 0; step < 12; step++) {
      issuer.crash = prng.pick([undefined, "before", "after"] as const);
      await issuer.run(prng.pick(files)).catch((error: Error) => expect(error.message).toBe("crashed"));
      if (prng.chance(0.3)) issuer.loseDatabase();
    }
    issuer.crash = undefined;
    await issuer.run(...files);
    expect([issuer.free("Cy"), issuer.free("Max"), issuer.review]).toEqual([2_100, 200, []]);
  },
);

test("a reference is found in free text, and every doubtful entry waits for a review", async () => {
  const { issuer, credit } = setup();
  const reference = issuer.reference("Cy");
  close(issuer.ledger, "Otto");
  const doubtful = [
    ["unmatched", credit("B", { text: reference.replace(/.$/, (it) => (it === "0" ? "1" : "0")) })],
    ["ambiguous", credit("C", { text: `${reference} ${issuer.reference("Max")}` })],
    ["no-bank-reference", credit("NONREF")],
    ["amount", credit("D", { amount: "1.005" })],
    ["batch", credit("E", { details: [credit(""), credit("")] })],
    ["reversed", credit("F", { isReversal: true })],
    ["unexpected-debit", credit("G", { isDebit: true })],
    ["account-closed", credit("H", { text: issuer.reference("Otto") })],
  ] as const;
  const typed = credit("A", { text: `order ${inGroups(reference).toLowerCase()} thanks` });
  await issuer.run(statementXml([typed, ...doubtful.map(([, it]) => it)]));
  expect([issuer.free("Cy"), issuer.review]).toEqual([1_000, doubtful.map(([it]) => it)]);
});

test("an assigned credit is minted once, also if the database is lost afterwards", async () => {
  const { issuer, credit, assign } = setup();
  const file = statementXml([credit("A", { text: "for Max" }), credit("NONREF")]);
  await issuer.run(file);
  assign("Max");
  assign("Cy");
  await issuer.run();
  issuer.loseDatabase();
  await issuer.run(file);
  expect([issuer.free("Max"), issuer.free("Cy"), issuer.review]).toEqual([1_000, 1_000, []]);
});

test("a debit cannot be assigned", async () => {
  const { issuer, credit, assign } = setup();
  await issuer.run(statementXml([credit("A", { isDebit: true })]));
  expect(() => assign("Cy")).toThrow("not a credit");
});

test("a second payment with the same bank reference is neither lost nor minted without a review", async () => {
  const { issuer, credit, assign } = setup();
  const files = [
    statementXml([credit("1")]),
    statementXml([credit("1", { date: "2026-03-03" })], { id: "S2" }),
  ];
  await issuer.run(...files);
  expect([issuer.free("Cy"), issuer.review]).toEqual([1_000, ["reference-reused"]]);
  assign("Cy");
  await issuer.run();
  issuer.loseDatabase();
  await issuer.run(...files.toReversed());
  expect([issuer.free("Cy"), issuer.review]).toEqual([2_000, []]);
});

test("an entry that a later statement splits into details is not minted again", async () => {
  const { issuer, credit } = setup();
  const details = [credit("", { amount: "6" }), credit("", { amount: "4" })];
  await issuer.run(statementXml([credit("A")]), statementXml([credit("A", { details })], { id: "S2" }));
  expect([issuer.free("Cy"), issuer.review]).toEqual([1_000, ["reference-reused", "reference-reused"]]);
});

test("a credit that is already reversed is not minted, and a later reversal takes nothing from the holder", async () => {
  const { issuer, credit } = setup();
  const reversal = { isDebit: true, isReversal: true, text: undefined };
  await issuer.run(statementXml([credit("A"), credit("A", reversal), credit("B")]));
  await issuer.run(statementXml([credit("B", reversal)], { id: "S2" }));
  expect([issuer.free("Cy"), issuer.review]).toEqual([1_000, ["reversed", "reversed", "reversed"]]);
});

test("a credit above the attested reserves waits for a new attestation, and holds up no other credit", async () => {
  const { issuer, credit, incoming } = setup();
  await issuer.run(statementXml([credit("A", { amount: "20000" }), credit("B")]));
  await issuer.run();
  expect([issuer.free("Cy"), incoming()]).toEqual([1_000, [2_000_000]]);
  expect(issuer.logged.filter((it) => it.includes("attested reserves"))).toHaveLength(1);
  issuer.setDailyLimit(3_000_000);
  await issuer.run();
  expect(issuer.free("Cy")).toBe(2_001_000);
});

test("BK-10 more files, other dates, a lost database and the operator cannot avoid the daily limit", async () => {
  const { issuer, credit, assign } = setup();
  issuer.setDailyLimit(2_000);
  const files = [1, 2, 3, 4].map((it) =>
    statementXml([credit(`R${it}`)], { id: `S${it}`, date: `2026-03-0${it}` }),
  );
  for (const file of files) await issuer.run(file);
  issuer.loseDatabase();
  await issuer.run(...files.toReversed());
  assign("Cy");
  await issuer.run();
  issuer.ledger.wait(DAY);
  await issuer.run();
  expect([issuer.free("Cy"), issuer.review]).toEqual([2_000, ["daily-limit", "daily-limit"]]);
  issuer.setDailyLimit(5_000);
  await issuer.run();
  expect([issuer.free("Cy"), issuer.review]).toEqual([4_000, []]);
});

test.each(["before", "after"] as const)(
  "BK-10 an assigned and approved credit is minted once, with a crash %s the mint",
  async (crash) => {
    const { issuer, credit, assign } = setup();
    issuer.setDailyLimit(0);
    await issuer.run(statementXml([credit("A", { text: "unknown" }), credit("B")]));
    assign("Cy");
    await issuer.run();
    const command = must(issuer.bank.store.entries("review")[0]?.approval, "the attestor's command");
    const id = toDigest(must(hexToBytes(command.slice(-64)), "the credit id"));
    const payment = { currency: "EUR", to: issuer.ledger.id("Cy"), amount: amount(1_000) };
    issuer.ledger.send("Att", { kind: "currency.approve", ...payment, credit: id });
    issuer.crash = crash;
    await expect(issuer.run()).rejects.toThrow("crashed");
    await issuer.run();
    expect([issuer.free("Cy"), issuer.review]).toEqual([1_000, ["daily-limit"]]);
  },
);

test("I-28 a transfer from a customer's bank account confirms the key in its text, however the bank spaces it", async () => {
  const { issuer, credit } = setup();
  const { ledger } = issuer;
  ledger.send("Reg", admission(ledger, "Nova"));
  const participant = ledger.id("Nova");
  const recover = {
    kind: "participant.recover",
    participant,
    ...newKey(ledger, participant, "new"),
  } as const;
  await issuer.run(statementXml([credit("A", { text: issuer.reference("Nova") })]));
  ledger.send("Nova", newCode(true));
  expect(code(ledger, "Reg", recover)).toBe("RECOVERY_UNPROVEN");
  await issuer.run(
    statementXml([credit("B", { text: inGroups(recoveryTransferText(participant, recover.key)) })]),
  );
  expect(code(ledger, "Reg", recover)).toBe("ok");
});

test("BK-2 payers are distinguished by a digest, and their names and IBANs are erased after the mint", async () => {
  const { issuer, credit } = setup();
  const others = [
    credit("B", { text: issuer.reference("Max") }),
    credit("C", { text: issuer.reference("Moe"), iban: OWN_IBAN }),
  ];
  await issuer.run(statementXml([credit("A"), ...others, credit("D", { text: "unknown" })]));
  const [cy, max, moe] = ["Cy", "Max", "Moe"].map(
    (it) => issuer.ledger.view.get(payerAccounts, { account: issuer.ledger.id(it), currency: "EUR" })?.payer,
  );
  expect(cy).toEqual(max);
  expect(cy).not.toEqual(moe);
  expect(issuer.stored).toContain(PAYER_NAME);
  issuer.bank.store.dismiss(issuer.reviewIds[0] ?? "");
  for (const text of [PAYER_NAME, PAYER_IBAN])
    expect(issuer.stored + issuer.logged.join()).not.toContain(text);
  expect(readdirSync(issuer.path("inbox"))).toEqual([]);
});

test("the report uses the latest balance, counts unminted credits as owed, and shows a reversal as a shortfall", async () => {
  const { issuer, credit } = setup();
  const surplus = async () => (await reconcile(issuer.bank.ledger, issuer.bank.store)).amounts.surplus;
  const capital = credit("A", { amount: "100", text: "capital", iban: OWN_IBAN });
  await issuer.run(
    statementXml([credit("B"), credit("C", { text: "unknown" })], { balance: "120", date: "2026-03-03" }),
    statementXml([capital], { balance: "100" }),
  );
  expect([await surplus(), issuer.review]).toEqual([0, ["unmatched"]]);
  await issuer.run(
    statementXml([credit("B", { isDebit: true, isReversal: true })], { balance: "110", date: "2026-03-04" }),
  );
  expect(await surplus()).toBe(-1_000);
});

test("BK-7 after a recovery nothing is minted until the operator resumes, and a lost mint is repeated", async () => {
  const { issuer, credit } = setup();
  await issuer.run(statementXml([credit("A")]));
  issuer.ledger = bankLedger();
  issuer.ledger.plant(recoveryCount, SINGLETON_KEY, 1);
  await expect(issuer.run(statementXml([credit("B")]))).rejects.toThrow("paused");
  expect(issuer.free("Cy")).toBe(0);
  expect(await resumePayments(issuer.bank.ledger, issuer.bank.store)).toBe(true);
  await issuer.run();
  expect(issuer.free("Cy")).toBe(2_000);
});
