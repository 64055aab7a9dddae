import { once } from "node:events";
import { createServer } from "node:net";
import { assert } from "@touchmark/core";
import { parseEmail } from "@touchmark/tasks/internal/identity";
import { expect, onTestFinished, test } from "vitest";
import { listeningPort } from "../../../../test/support/ports.ts";
import { ATTEMPTS_MAX, CODES_PER_MAILBOX_PER_DAY, EmailCodes } from "../../src/registrar/email-codes.ts";
import { smtpMailer } from "../../src/registrar/mailer.ts";
import { openPeople, outcomeOf } from "./fixture.ts";

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const EMAIL = "dana@example.org";
const CLIENT = { ip: "203.0.113.1", max: 100 };

function setUp() {
  const codes = new EmailCodes(openPeople().people.db);
  return { codes, sent: codes.issue(EMAIL, CLIENT, 0) };
}

test("I-18 a code is valid for 15 minutes, for its own address and ticket, until it is spent", async () => {
  const { codes, sent } = setUp();
  const other = codes.issue("eve@example.org", CLIENT, 0);
  const check = (changes: object, nowMs = 0) => outcomeOf(() => codes.check({ ...sent, ...changes }, nowMs));
  expect(await check({ ticket: other.ticket, code: other.code })).toBe("CODE_INVALID");
  expect([await check({}, 15 * MINUTE), await check({}, 15 * MINUTE + 1)]).toEqual(["ok", "CODE_EXPIRED"]);
  codes.spend(sent);
  expect(await check({})).toBe("CODE_EXPIRED");
});

test("I-18 wrong guesses end a code, but not another ticket's code for the same address", async () => {
  const { codes, sent } = setUp();
  const attacker = codes.issue(EMAIL, CLIENT, 0);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++)
    expect(await outcomeOf(() => codes.check({ ...attacker, code: "wrong!" }, 0))).toBe("CODE_INVALID");
  expect(await outcomeOf(() => codes.check(attacker, 0))).toBe("CODE_EXPIRED");
  expect(await outcomeOf(() => codes.check(sent, 0))).toBe("ok");
});

test("I-18 one mailbox gets a limited number of codes in a day, whatever its spelling and the client", async () => {
  const { codes } = setUp();
  for (let n = 1; n < CODES_PER_MAILBOX_PER_DAY; n++)
    codes.issue(`d.ana+${n}@example.org`, { ...CLIENT, ip: `198.51.100.${n}` }, 0);
  const issue = (nowMs: number) => outcomeOf(() => codes.issue(EMAIL, CLIENT, nowMs));
  expect([await issue(DAY - 1), await issue(DAY)]).toEqual(["RATE_LIMITED", "ok"]);
});

test("I-18 erasing a similar address does not reset the limit on guesses for a mailbox", async () => {
  const { codes } = setUp();
  for (let n = 1; n < CODES_PER_MAILBOX_PER_DAY; n++) codes.issue(EMAIL, CLIENT, 0);
  for (const own of ["da.na@example.org", "dana@ex.ample.org"]) codes.forget(own);
  expect(await outcomeOf(() => codes.issue(EMAIL, CLIENT, 0))).toBe("RATE_LIMITED");
});

test("I-18 one IPv6 network can ask for a limited number of codes in an hour", async () => {
  const { codes } = setUp();
  const issue = (n: number, nowMs = 0) =>
    outcomeOf(() => codes.issue(`user${n}@example.org`, { ip: `2001:db8::${n}`, max: 2 }, nowMs));
  const results = [await issue(1), await issue(2), await issue(3), await issue(4, HOUR)];
  expect(results).toEqual(["ok", "ok", "RATE_LIMITED", "ok"]);
});

test.each(["a@b.org, c@d.org", "a@b.org\r\nBcc: c@d.org", '"a"@b.org', "Dana <a@b.org>", "a@localhost"])(
  "%j is not an email address",
  (entry) => expect(() => parseEmail(entry)).toThrow("not an email address"),
);

test("the error for a refused recipient does not repeat the address", async () => {
  const smtp = createServer((socket) => {
    socket.write("220 ready\r\n");
    socket.on("data", (line) =>
      socket.write(`${line}`.startsWith("RCPT") ? `550 no ${EMAIL}\r\n` : "250 ok\r\n"),
    );
  });
  await once(smtp.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void smtp.close());
  const port = listeningPort(smtp);
  const mailer = await smtpMailer({
    host: "127.0.0.1",
    port,
    auth: undefined,
    from: "registrar@example.org",
  });
  const error = await mailer.send({ to: EMAIL, subject: "", text: "" }).catch((it: unknown) => it);
  expect(error).toMatchObject({ code: "MAIL_FAILED", message: expect.stringContaining("550") });
  assert(error instanceof Error, "the mailer must throw an Error");
  expect(error.stack).not.toContain("dana");
});
