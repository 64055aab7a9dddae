/** I-30: the managed accounts that the server keeps on the ledger, as the company's administrator. */
import { InputError, ignoreDenial, op, TransactionError } from "@touchmark/client";
import { parseMoney } from "@touchmark/client/text";
import {
  bytesToHex,
  DAY,
  encode,
  equalBytes,
  type Id,
  idToText,
  MILLISECOND,
  MINUTE,
  Nanos,
  tuple,
} from "@touchmark/core";
import {
  delegations,
  keys,
  managedAccounts,
  type Op,
  RENEWALS_MAX,
  STAFF_ROLES,
  type StaffTerms,
  staffFields,
} from "@touchmark/state";
import { batchesOf, type TaskClient } from "@touchmark/tasks/internal";
import {
  SIGN_ON_RENEWAL_MS,
  type StaffMember,
  signOnDigest,
  staffMember,
} from "@touchmark/tasks/internal/identity";
import { HttpError } from "../server/http-error.ts";
import type { ServerContext } from "../server/integration.ts";
import type { SignOnSettings } from "./settings.ts";

/** Access must end within 15 minutes. One minute is left for a clock that is ahead of the ledger's. */
export const ACCESS_MS = 14 * 60_000;
/** Only every second request of an open app extends its key, which halves the cost. */
const EXTENSION_MIN = 7n * MINUTE;
/** A key with less time left could expire before the app asks again, so it starts the next batch. */
const URGENT = BigInt(SIGN_ON_RENEWAL_MS) * MILLISECOND + MINUTE;
/** An unused account frees its place. It outlasts the limit's period by this much, so that resets no spending. */
const IDLE_TERM = 180n * DAY;
const LEDGER_TIMEOUT_MS = 30_000;
/** The default budget pays for a full batch in this time. */
const BUDGET_WAIT_SECONDS_MAX = 30;

const termsSchema = tuple(staffFields);

interface Device {
  readonly key: Uint8Array;
  readonly until: Nanos;
}

type GroupTerms = Pick<StaffTerms, "roles" | "limit"> & { readonly name: string };

/** Checks the groups against the bounds that the company's key has set. */
async function readBounds({ client, organisation }: ServerContext, { groups }: SignOnSettings) {
  const own = await client.get(keys, await client.publicKey());
  const member = own?.kind === "device" ? await staffMember(client, organisation, own.id) : undefined;

  const refuse = (problem: string): never => {
    throw new InputError(
      problem,
      "With the company's key, run `touchmark integrations init` with --may-grant, --people and --cap.",
    );
  };
  const {
    roles: allowed,
    cap,
    term,
  } = member?.staff.administers ?? refuse("sign-on needs a server key with the role administrator");
  const format = cap && (await client.currency(cap.currency));

  const terms = groups.map(({ name, roles, limit }): GroupTerms => {
    const denied = roles.find((it) => !allowed.includes(it));
    if (denied !== undefined) {
      refuse(`the group ${name} has the role ${denied}, which this server may not grant`);
    }

    if (limit === undefined) return { name, roles, limit };
    if (format === undefined) {
      return refuse(`the group ${name} has a limit, but this server has no spending cap`);
    }
    return { name, roles, limit: { currency: format.code, amount: parseMoney(limit, format) } };
  });
  return { groups: terms, term };
}

export class Accounts {
  private readonly client: TaskClient;
  private readonly groups: readonly GroupTerms[];
  private readonly term: Id<"dlgt">;
  private readonly period: StaffTerms["period"];
  /** By key. A crash loses only a renewal that the app asks for again before its key expires. */
  private readonly renewals = new Map<string, Device>();
  private lastBatch: Promise<unknown> = Promise.resolve();
  private nextBatch: Promise<void> | undefined;
  private submissions = 0;

  private constructor(
    client: TaskClient,
    { groups, term }: Awaited<ReturnType<typeof readBounds>>,
    { period }: SignOnSettings,
  ) {
    this.client = client;
    this.groups = groups;
    this.term = term;
    this.period = period;
  }

  static async open(server: ServerContext, settings: SignOnSettings): Promise<Accounts> {
    // The preview keeps a sign-in that the ledger would refuse from using the company's budget.
    const client = server.clientWith({ store: undefined, preview: true, timeoutMs: LEDGER_TIMEOUT_MS });
    return new Accounts(client, await readBounds(server, settings), settings);
  }

  /** Accounts end with their administrator's appointment, so a newly appointed server starts with no people. */
  personOf(subject: string): string {
    return `${bytesToHex(this.term)} ${subject}`;
  }

  /** Call it before asking the provider, so that a slow answer cannot lengthen the access. */
  accessEnd(): Nanos {
    return Nanos.of(this.client.now() + BigInt(ACCESS_MS) * MILLISECOND);
  }

  /** The roles of all the groups, and the highest of their limits. Undefined if no group is mapped. */
  termsOf(names: readonly unknown[]): StaffTerms | undefined {
    const groups = this.groups.filter((it) => names.includes(it.name));
    const roles = STAFF_ROLES.filter((role) => groups.some((it) => it.roles.includes(role)));
    const [limit] = groups.flatMap((it) => it.limit ?? []).sort((a, b) => b.amount - a.amount);
    return groups.length === 0 ? undefined : { roles, limit, period: this.period, administers: undefined };
  }

  /** The account gets its limit only after `save`, so a crash or a lost outcome cannot give a person two. */
  async create(
    signOnId: string,
    terms: StaffTerms,
    { key, until: keyUntil }: Device,
    proof: Uint8Array,
    save: (account: Id<"acct">) => Promise<void>,
  ): Promise<Id<"acct">> {
    const until = this.termEnd();
    const person = await signOnDigest(this.client, signOnId);
    const appoint = op("delegation.appoint", {
      ...terms,
      person,
      limit: undefined,
      until,
      key,
      proof,
      keyUntil,
    });
    const { to } = (await this.submit([appoint])).event("delegation.appointed");
    await save(to);
    if (terms.limit !== undefined) await this.submit([op("delegation.update", { to, ...terms, until })]);
    return to;
  }

  /** An ended account is not replaced: the company may have dismissed the person, or a node may hide it (T-19). */
  async addDevice(to: Id<"acct">, terms: StaffTerms, device: Device, proof: Uint8Array): Promise<void> {
    const current = await this.member(to);
    if (current === undefined) {
      throw new HttpError(
        403,
        "ACCOUNT_ENDED",
        `Your account ${idToText("acct", to)} was removed or has expired. Ask your administrator to readmit you.`,
      );
    }
    await this.submit([
      ...(await this.updates(current, terms)),
      op("delegation.addDevice", { to, ...device, proof }),
    ]);
  }

  /** Returns the key's expiry on the ledger, or undefined if the key or its account has been removed. */
  async renew(account: Id<"acct">, terms: StaffTerms, { key, until }: Device): Promise<Nanos | undefined> {
    const [current, device] = await Promise.all([this.member(account), this.device(account, key)]);
    if (current === undefined || device === undefined) return undefined;
    const updates = await this.updates(current, terms);
    if (updates.length > 0) await this.submit(updates);
    if (until - device.until >= EXTENSION_MIN) this.renewals.set(bytesToHex(key), { key, until });
    if (device.until - this.client.now() >= URGENT) return device.until;
    await this.sendRenewals();
    return (await this.device(account, key))?.until;
  }

  /** One batch is sent at a time. While it waits for the budget, the next one grows, so each key costs less. */
  sendRenewals(): Promise<void> {
    this.nextBatch ??= this.lastBatch.then(() => {
      this.nextBatch = undefined;
      return this.sendWaiting();
    });
    this.lastBatch = this.nextBatch.catch(() => undefined);
    return this.nextBatch;
  }

  private async sendWaiting(): Promise<void> {
    const waiting = [...this.renewals.values()];
    this.renewals.clear();
    for (const batch of batchesOf(waiting, RENEWALS_MAX)) {
      const until = batch.map((it) => it.until).reduce((a, b) => (a < b ? a : b));
      await this.submit([op("delegation.renewDevices", { keys: batch.map((it) => it.key), until })], true);
    }
  }

  /** An expired key needs no transaction, because only this server would renew it. */
  async remove(key: Uint8Array): Promise<void> {
    const use = await this.client.get(keys, key);
    const device = use?.kind === "device" ? await this.device(use.id, key) : undefined;
    if (device !== undefined && this.client.now() <= device.until) {
      await this.submit([op("delegation.removeDevice", { key })]);
    }
  }

  async member(account: Id<"acct">): Promise<StaffMember | undefined> {
    const member = await staffMember(this.client, await this.client.me(), account);
    return member?.accepted === true ? member : undefined;
  }

  async isCurrentDevice(key: Uint8Array): Promise<boolean> {
    const use = await this.client.get(keys, key);
    if (use?.kind !== "device" || (await this.member(use.id)) === undefined) return false;
    const device = await this.device(use.id, key);
    return device !== undefined && this.client.now() <= device.until;
  }

  private async device(account: Id<"acct">, key: Uint8Array): Promise<Device | undefined> {
    const record = await this.client.get(managedAccounts, account).catch(ignoreDenial);
    return record?.devices.find((it) => equalBytes(it.key, key));
  }

  private termEnd(): Nanos {
    return Nanos.of(this.client.now() + this.period + IDLE_TERM);
  }

  private async updates(current: StaffMember, terms: StaffTerms): Promise<readonly Op[]> {
    // `current.until` is cut off at the end of the server's own appointment, which no update would change.
    const record = await this.client.get(delegations, { from: current.company, to: current.member });
    const until = this.termEnd();
    const isSame = equalBytes(encode(termsSchema, current.staff), encode(termsSchema, terms));
    if (isSame && until - (record ?? current).until < IDLE_TERM / 2n) return [];
    return [op("delegation.update", { to: current.member, ...terms, until })];
  }

  private async submit(ops: readonly Op[], skipsPreview = false) {
    const send = () => {
      const submission = this.submissions++;
      return this.client.submit("sign-on", submission, () => ops, { skipsPreview });
    };

    try {
      return await send().catch(async (error: unknown) => {
        if (!(error instanceof TransactionError && error.code === "DAILY_BUDGET")) throw error;
        const seconds = Number(error.details["waitSeconds"] ?? Number.POSITIVE_INFINITY);
        if (seconds > BUDGET_WAIT_SECONDS_MAX) throw error;
        await this.client.sleep(seconds * 1_000);
        return await send();
      });
    } catch (error) {
      if (!(error instanceof TransactionError)) throw error;
      const detail = `The ledger did not accept the change to your account. Tell your administrator: ${error.message}.`;
      throw Object.assign(new HttpError(409, "LEDGER_REFUSED", detail), { cause: error });
    }
  }
}
