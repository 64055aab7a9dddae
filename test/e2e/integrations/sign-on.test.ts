/** Single sign-on without a browser. Two replicas share PostgreSQL, and each step goes to another one. */
import { Api, Submitter, systemTimer, unsignedError } from "@touchmark/client";
import { type AsyncSigner, newKey, signerOf } from "@touchmark/client/keys";
import { Amount, equalBytes, HOUR, idToText, MINUTE, must } from "@touchmark/core";
import { balances, keys, managedAccounts, staffLog } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import {
  callRegistrarAs,
  createSession,
  proveSession,
  type RegistrarRoute,
  SIGN_ON_ROUTES as ROUTES,
  revokeSession,
  type SessionProof,
  staffMember,
} from "@touchmark/tasks/internal/identity";
import { transferMoney } from "@touchmark/tasks/payments";
import { listPartners, setPartner } from "@touchmark/tasks/purchasing";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { scratchFile } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { PostgresServer } from "../../support/postgres.ts";
import { eventually } from "./support/command.ts";
import { companyWithDirectory, deviceProof } from "./support/sign-on.ts";

const BATCH_INTERVAL_MS = 30_000;

/** Aborting it ends the replicas' wait for their next batch of renewals. */
let batchTimer = new AbortController();
const { sleep } = systemTimer;
vi.spyOn(systemTimer, "sleep").mockImplementation((ms, signal) =>
  ms === BATCH_INTERVAL_MS && signal
    ? sleep(2 ** 30, AbortSignal.any([signal, batchTimer.signal]))
    : sleep(ms, signal),
);

const postgres = new PostgresServer((await claimPorts()) + 1);
const { devnet, company, directory, logged, serve, stop } = await companyWithDirectory();
const config = `database-url: ${postgres.createDatabase()}\ntrusted-proxies: [127.0.0.1]`;
const [primary, secondary] = [await serve({ config }), await serve({ config: `${config}\nsecondary: true` })];
const companyId = await company.me();
vi.useFakeTimers({ toFake: ["Date"] });

afterAll(async () => {
  await stop().finally(() => vi.useRealTimers().restoreAllMocks());
  postgres.remove();
});

async function passMinutes(minutes: number): Promise<void> {
  vi.setSystemTime(Date.now() + minutes * 60_000);
  await eventually(() => company.light.readHead());
}

function codeOf(result: Promise<unknown>): Promise<string> {
  return result.then(
    () => "ok",
    (error) => error.code,
  );
}

class Device {
  readonly signer: AsyncSigner;
  readonly client: TaskClient;

  constructor(signer: AsyncSigner = signerOf(newKey())) {
    const apis = [new Api({ url: devnet.url, credentials: { signer } })];
    this.signer = signer;
    this.client = new TaskClient({
      apis,
      trusted: company.options.trusted,
      key: signer,
      for: companyId,
      partnerKey: (recipient) => this.call(ROUTES.partnerKey, { recipient }),
    });
  }

  call<Request, Response>(route: RegistrarRoute<Request, Response>, request: Request, url = primary) {
    return callRegistrarAs(
      company,
      { server: { participant: companyId, url }, signer: this.signer },
      route,
      request,
    );
  }

  /** The provider's response after `user` has followed this device's link. */
  async responseFor(user: string): Promise<string> {
    return must(await directory.visit((await this.call(ROUTES.start, {})).url, user), "a response").search;
  }

  async finish(query: string, url = secondary, previous?: Uint8Array) {
    const proof = await deviceProof(company, this.signer);
    return await this.call(ROUTES.finish, { query, proof, previous }, url);
  }

  renew(url = primary) {
    return this.call(ROUTES.renew, {}, url);
  }

  async pay(euros: number): Promise<string> {
    const to = await (await devnet.actors.as("dave")).me();
    return await codeOf(transferMoney(this.client, { to, currency: "EUR", amount: Amount.of(euros * 100) }));
  }

  async hasAccess(): Promise<readonly boolean[]> {
    const read = await codeOf(this.client.get(balances, { account: companyId, currency: "EUR" }));
    return [read === "ok", (await this.pay(1)) === "ok"];
  }
}

async function signIn(user: string, groups = ["accounts"]) {
  directory.users.set(user, groups);
  const device = new Device();
  const query = await device.responseFor(user);
  return { device, query, ...(await device.finish(query)) };
}

async function expiryOf({ device, account }: Awaited<ReturnType<typeof signIn>>) {
  const record = await company.get(managedAccounts, account);
  return record?.devices.find((it) => equalBytes(it.key, device.signer.publicKey))?.until;
}

test("a provider that is down at the first sign-in is discovered later", async () => {
  directory.isDown = true;
  expect(await codeOf(signIn("Al"))).toBe("PROVIDER_UNAVAILABLE");
  expect(logged.join()).toContain(`The sign-on provider ${directory.url}/ failed`);
  directory.isDown = false;
  await signIn("Al");
});

test("attack: an approver cannot approve the request of their own sign-on account", async () => {
  await devnet.run(
    "participant staff invite cy --role approver --limit 500 --sign-on-id Cyril --as financier",
  );
  await devnet.run("participant staff accept financier --as cy");
  const approvalOf = async (user: string) => {
    const { client } = (await signIn(user)).device;
    const payment = { to: devnet.actors.account("dave"), currency: "EUR", amount: Amount.of(10_100) };
    const id = await transferMoney(client, payment).catch((error) => error.fix.record);
    return `participant approval approve ${id} --as cy`;
  };
  expect(await devnet.failure(await approvalOf("Cyril"))).toContain("NOT_INDEPENDENT");
  await devnet.run(await approvalOf("Cora"));
});

test("a person's devices share one account and limit, and signing out ends only one of them", async () => {
  const groups = ["purchasing", "accounts", "approver"];
  const [desk, phone] = [await signIn("Ann", groups), await signIn("Ann", groups)];
  expect(phone).toMatchObject({ account: desk.account, name: "Ann Weber", roles: ["buyer", "finance"] });
  expect([await desk.device.pay(60), await phone.device.pay(60)]).toEqual(["ok", "APPROVAL_PENDING"]);
  await desk.device.call(ROUTES.end, {});
  expect(await desk.device.hasAccess()).toEqual([false, false]);
  expect(await codeOf(desk.device.renew())).toBe("SIGN_ON_ENDED");
  expect(await phone.device.hasAccess()).toEqual([true, true]);
});

test("simultaneous requests to two replicas create one account, and spend no refresh token twice", async () => {
  directory.users.set("Bo", ["accounts"]);
  const [a, b] = [new Device(), new Device()];
  const [first, second] = [await a.responseFor("Bo"), await b.responseFor("Bo")];
  const results = await Promise.allSettled([a.finish(first, primary), b.finish(second)]);
  expect(
    new Set(results.flatMap((it) => (it.status === "fulfilled" ? `${it.value.account}` : []))).size,
  ).toBe(1);
  const { device } = await signIn("Bo");
  await Promise.allSettled([device.renew(), device.renew(secondary)]);
  await device.renew();
});

test("a response works only with the key that started the sign-in, even with that key's state", async () => {
  directory.users.set("Vic", ["accounts"]).set("Eve", ["stores"]);
  const [victim, attacker] = [new Device(), new Device()];
  const [stolen, planted] = [await victim.responseFor("Vic"), await attacker.responseFor("Eve")];
  expect(await codeOf(victim.finish(planted)), "login CSRF").toBe("SIGN_ON_MISMATCH");
  expect(await codeOf(victim.finish(await attacker.responseFor("Vic"))), "the attacker's link").toBe(
    "SIGN_ON_MISMATCH",
  );
  const injected = new URLSearchParams(planted);
  injected.set("code", new URLSearchParams(stolen).get("code") ?? "");
  expect(await codeOf(attacker.finish(`${injected}`)), "a stolen code").toBe("SIGN_ON_REFUSED");
  const forger = new Device({ ...attacker.signer, publicKey: victim.signer.publicKey });
  expect(await codeOf(forger.finish(stolen))).toBe("SIGNATURE_INVALID");
  for (const it of [victim, attacker]) expect(await company.get(keys, it.signer.publicKey)).toBeUndefined();
});

test("a replayed response neither ends the session nor restores a key after sign-out", async () => {
  const { device, query } = await signIn("Cat");
  expect(await codeOf(device.finish(query, primary))).toBe("SIGN_ON_USED");
  await device.renew();
  await device.call(ROUTES.end, {});
  expect(await codeOf(device.finish(query))).toBe("SIGN_ON_REFUSED");
  expect(await codeOf(device.finish(await device.responseFor("Cat")))).toBe("LEDGER_REFUSED");
});

test("a move changes the roles, and leaving the groups ends access without resetting the limit", async () => {
  const { device, account } = await signIn("Dan");
  expect(await device.pay(90)).toBe("ok");
  directory.users.set("Dan", ["stores"]);
  await device.renew();
  expect((await staffMember(company, companyId, account))?.staff).toMatchObject({
    roles: ["warehouse"],
    limit: undefined,
  });
  directory.users.set("Dan", ["canteen"]);
  await expect(device.renew()).rejects.toThrow("You are in no group");
  expect((await company.get(managedAccounts, account))?.devices).toEqual([]);
  expect(await codeOf(signIn("Dan", []))).toBe("NO_GROUP");
  expect(await (await signIn("Dan")).device.pay(90)).toBe("APPROVAL_PENDING");
});

test("a removed user who avoids the server loses access within 15 minutes, while a batch renews the others", async () => {
  const [removed, ...others] = [await signIn("Ed"), await signIn("Flo"), await signIn("Gil")] as const;
  const activity = await company.get(staffLog, companyId);
  directory.users.delete("Ed");
  await passMinutes(8);
  for (const it of others) expect((await it.device.renew()).until).toBe(it.until);
  const due = batchTimer;
  batchTimer = new AbortController();
  due.abort();
  for (const it of others)
    await eventually(async () => expect(await expiryOf(it)).toBeGreaterThan(it.until + 3n * MINUTE));
  expect(await company.get(staffLog, companyId)).toEqual(activity);
  expect(await removed.device.hasAccess()).toEqual([true, true]);
  await passMinutes(7);
  expect(await removed.device.hasAccess()).toEqual([false, false]);
  expect(
    await codeOf(removed.device.call(ROUTES.names, { accounts: [removed.account], session: undefined })),
  ).toBe("NOT_PERMITTED");
  expect(await codeOf(removed.device.renew())).toBe("SIGN_ON_ENDED");
  expect(await others[0].device.hasAccess()).toEqual([true, true]);
});

test("OP-2 staff read partners' names through the server, but dismissed and unknown keys do not", async () => {
  const [author, { device, account }] = [await signIn("Pia", ["stores"]), await signIn("Quin")];
  await setPartner(author.device.client, { partner: "Nord Pumps" });
  for (const client of [device.client, company])
    expect((await listPartners(client, {})).all).toMatchObject([{ name: "Nord Pumps" }]);
  await devnet.run(`participant staff remove ${idToText("acct", account)} --as financier`);
  await passMinutes(1);
  for (const it of [device, new Device()])
    expect(await codeOf(it.call(ROUTES.partnerKey, { recipient: it.signer.publicKey }))).toBe(
      "NOT_PERMITTED",
    );
});

test("a person whom the company has dismissed cannot sign in until it readmits them", async () => {
  const account = idToText("acct", (await signIn("Lee")).account);
  await devnet.run(`participant staff remove ${account} --as financier`);
  expect(await codeOf(signIn("Lee"))).toBe("ACCOUNT_ENDED");
  await devnet.run(
    `integrations readmit ${account} --config ${scratchFile("a.yaml", config)} --as financier`,
  );
  expect(await codeOf(signIn("Lee"))).toBe("ok");
});

test("an account whose creation the server did not learn of gives no second limit", async () => {
  directory.users.set("Mo", ["accounts"]);
  const [device, { submit }] = [new Device(), Submitter.prototype];
  const lost = vi.spyOn(Submitter.prototype, "submit");
  onTestFinished(() => lost.mockRestore());
  lost.mockImplementationOnce(async function (this: Submitter, ...args) {
    await submit.apply(this, args);
    throw new Error("the outcome was lost");
  });
  await expect(device.finish(await device.responseFor("Mo"))).rejects.toThrow();
  expect(await company.get(keys, device.signer.publicKey)).toBeDefined();
  expect(await device.pay(1)).toBe("APPROVAL_PENDING");
});

test("a returning browser keeps its key, but a colleague at that browser does not get it", async () => {
  const { device } = await signIn("Ned");
  const previous = device.signer.publicKey;
  await passMinutes(15);
  directory.users.set("Oz", ["stores"]);
  const [colleague, owner] = [new Device(), new Device()];
  await colleague.finish(await colleague.responseFor("Oz"), primary, previous);
  expect(await device.hasAccess()).toEqual([false, false]);
  await owner.finish(await owner.responseFor("Ned"), primary, previous);
  expect(await company.get(keys, owner.signer.publicKey)).toBeUndefined();
  await device.renew();
  expect(await device.hasAccess()).toEqual([true, true]);
});

test("a renewal waits for the company's budget", async () => {
  const { device } = await signIn("Pat");
  await passMinutes(15);
  const refusal = unsignedError("DAILY_BUDGET", { operation: undefined, details: { waitSeconds: "0" } });
  const submit = vi.spyOn(TaskClient.prototype, "submit").mockRejectedValueOnce(refusal);
  onTestFinished(() => submit.mockRestore());
  expect((await device.renew()).until).toBeGreaterThan(company.now());
});

test("a label's link opens the server's own app", async () => {
  const path = "/00/106141411234567897";
  const get = (url: string) => fetch(url, { headers: { accept: "text/html" }, redirect: "manual" });
  expect((await get(primary + path)).headers.get("location")).toBe(`${primary}${path}?view=app`);
});

test("nothing is renewed while the provider is down, and the device continues afterwards", async () => {
  const { device } = await signIn("Hal");
  directory.isDown = true;
  await passMinutes(15);
  expect(await codeOf(device.renew())).toBe("PROVIDER_UNAVAILABLE");
  directory.isDown = false;
  expect(await device.hasAccess()).toEqual([false, false]);
  await device.renew();
  expect(await device.hasAccess()).toEqual([true, true]);
});

test("the company and an approver's session read names, but a rival and a revoked session do not", async () => {
  const { account } = await signIn("Ida");
  const read = (key: AsyncSigner, shown?: SessionProof) =>
    new Device(key).call(ROUTES.names, { accounts: [account], session: shown });
  const [ben, signer] = [await devnet.actors.as("ben"), signerOf(newKey())];
  const { session } = await createSession(ben, { signer, mayRead: true, validFor: HOUR });
  const proof = must(await proveSession(ben, signer.publicKey), "a proof");
  await devnet.run("participant staff invite ben --role approver --as financier");
  expect(await codeOf(read(await ben.signer()))).toBe("NOT_PERMITTED");
  await devnet.run("participant staff accept financier --as ben");
  const people = [{ account, name: "Ida Weber" }];
  expect([await read(await company.signer()), await read(signer, proof)]).toEqual([{ people }, { people }]);
  expect(await codeOf(read(await (await devnet.actors.as("max")).signer(), proof))).toBe("NOT_PERMITTED");
  await revokeSession(ben, { session });
  await passMinutes(4);
  const latest = must(await proveSession(ben, signer.publicKey), "a proof");
  for (const it of [proof, latest, { ...latest, entry: proof.entry }])
    expect(await codeOf(read(signer, it))).toBe("NOT_PERMITTED");
});

test("outsiders are limited by address and reach no provider, and staff are limited by person", async () => {
  const url = await serve({ config: `${config}\nsecondary: true\nrequests-per-minute: 2` });
  const [{ device }, direct] = [await signIn("Jo"), fetch];
  const proxy = vi
    .spyOn(globalThis, "fetch")
    .mockImplementation((to, init) =>
      direct(
        to,
        `${to}`.startsWith(url)
          ? { ...init, headers: [...new Headers(init?.headers), ["x-forwarded-for", "203.0.113.7"]] }
          : init,
      ),
    );
  onTestFinished(() => proxy.mockRestore());
  for (let count = 0; count < 3; count++) await device.renew(url);
  const [before, outsider] = [directory.requests, new Device()];
  expect(await codeOf(outsider.renew(url))).toBe("SIGN_ON_ENDED");
  expect(await codeOf(outsider.finish("code=1&state=2", url))).toBe("SIGN_ON_MISMATCH");
  expect((await fetch(`${url}/sign-on/start`, { method: "POST" })).status).toBe(429);
  expect(directory.requests).toBe(before);
  for (let count = 0; count < 10; count++) await signIn("Jo");
  expect(await codeOf(signIn("Jo"))).toBe("RATE_LIMITED");
  expect(await codeOf(signIn("Kim"))).toBe("ok");
});

test.each([
  ["approver", "a group cannot have the role approver"],
  ["administrator", "a group cannot have the role administrator"],
  ["quality", "which this server may not grant"],
])("the server does not start with a group mapped to %s", async (role, message) => {
  await expect(serve({ groups: `{ board: { roles: [${role}] } }` })).rejects.toThrow(message);
});
