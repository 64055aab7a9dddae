/** Names, units and currencies of the records that operations refer to. Each is read once, with a proof. */

import { InputError, ignoreDenial } from "@touchmark/client";
import { entityOfKind, partLabel, printable, shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, type IdKind, toDigest, toId } from "@touchmark/core";
import {
  BATCH_CLASS,
  batches,
  CERTIFIED_ID_KINDS,
  designVersions,
  type Keyspace,
  lots,
  type Op,
  receiptCharges,
  shipmentPrices,
} from "@touchmark/state";
import { ownerOf } from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import { recordName } from "../records/record-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { PartnerList } from "../shared/files/partner-list.ts";
import { OPTIONAL_FACTS } from "./domains.ts";
import {
  factsByName,
  isTypedKind,
  KEYSPACES,
  PARTY_WORDS,
  type RecordFacts,
  type Records,
  type TypedKind,
  typedFacts,
} from "./record-facts.ts";

/** A part, a material or a lot. */
export interface Goods {
  readonly name: string;
  /** Undefined if its record cannot be read. */
  readonly unit: string | undefined;
}

/** Its parties and its name identify a record of these kinds. Any other name is followed by the short id. */
const NUMBERED_KINDS = ["pord", "ship", "crdn", "unit", "mach", "stnd"];

/** An operation can name a record that is private or does not exist, and an approver must still be able to reject it. */
export function unlessUnreadable<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch((error: unknown) => (error instanceof InputError ? undefined : ignoreDenial(error)));
}

/** Quotes another person's text unless it is one word, so that it cannot imitate the words around it. */
export function quoted(text: string): string {
  return /^[\p{L}\p{N}_@./+#-]+$/u.test(text) ? text : JSON.stringify(text);
}

export function withBatch(name: string, number: string | undefined): string {
  return number ? `${name}, batch ${quoted(number)}` : name;
}

export class Subjects {
  readonly client: TaskClient;
  private readonly ops: readonly Op[];
  private readonly records = new Map<string, Promise<unknown>>();
  private readonly names = new Map<string, Promise<string>>();
  private partners: Promise<PartnerList | undefined> | undefined;

  constructor(client: TaskClient, ops: readonly Op[]) {
    this.client = client;
    this.ops = ops;
  }

  record<Kind extends TypedKind>(kind: Kind, id: Uint8Array): Promise<Records[Kind] | undefined>;
  record(kind: string, id: Uint8Array): Promise<unknown>;
  record(kind: string, id: Uint8Array): Promise<unknown> {
    const key = `${kind} ${bytesToKey(id)}`;
    const record = this.records.get(key) ?? unlessUnreadable(this.read(kind, id));
    this.records.set(key, record);
    return record;
  }

  name(kind: string, id: Uint8Array): Promise<string> {
    const key = `${kind} ${bytesToKey(id)}`;
    const name =
      this.names.get(key) ??
      unlessUnreadable(this.readName(kind, id)).then((it) => it ?? shortId(kind, toId(kind, id)));
    this.names.set(key, name);
    return name;
  }

  /** Replaces the record's short id in `text`, unless that string or its label has the record's name already. */
  async withName(kind: string, id: Uint8Array, text: string, label = ""): Promise<string> {
    const short = new RegExp(`\\b${shortId(kind, toId(kind, id))}\\b`, "g");
    if (!short.test(text)) return text;
    const record = (kind === "lot" ? await this.stock(id) : undefined) ?? (await this.record(kind, id));
    if (record === undefined) return text;
    const own = await unlessUnreadable(recordName(this.client, kind, id, record));
    if (own === undefined || `${label} ${text}`.includes(own)) return text;
    const name = printable(await this.name(kind, id));
    return text.replace(short, () => name);
  }

  async goods(kind: "lot" | "vers", id: Uint8Array): Promise<Goods> {
    return { name: await this.name(kind, id), unit: await this.unit(kind, id) };
  }

  async partner(reference: Uint8Array): Promise<string> {
    this.partners ??= unlessUnreadable(PartnerList.after(this.client, this.ops));
    const list = await this.partners;
    if (list === undefined) return "A partner (outside the network)";
    const partner = list.get(toDigest(reference));
    const text = list.describe(toDigest(reference));
    // OP-2: staff can add a partner with the name of another.
    const isShared = list.all.some((it) => it !== partner && it.name === partner?.name);
    return isShared ? `${text}, partner ${partner?.number}` : text;
  }

  /** The unit of the quantities that refer to the record. */
  async unit(kind: string, id: Uint8Array): Promise<string | undefined> {
    const { unit, version } = await this.facts(kind, id);
    return unit ?? (version && (await this.unit("vers", version)));
  }

  /** The currency of the amounts that refer to the record. */
  async currency(kind: string, id: Uint8Array): Promise<string | undefined> {
    const { client } = this;
    if (kind === "ship") {
      // The amounts of a return are in its price, because it charges nothing.
      const charge = await unlessUnreadable(client.get(receiptCharges, toId(kind, id)));
      return (charge ?? (await unlessUnreadable(client.get(shipmentPrices, toId(kind, id)))))?.currency;
    }
    if (kind === "lot") {
      const version = (await this.stock(id))?.version;
      return version && (await this.currency("vers", version));
    }
    const { currency, rfq } = await this.facts(kind, id);
    return currency ?? (rfq && (await this.currency("rfq", rfq)));
  }

  /** A record that cannot be read has no facts. */
  private async facts(kind: string, id: Uint8Array): Promise<RecordFacts> {
    if (isTypedKind(kind)) {
      const typed = await this.record(kind, id);
      return typed === undefined ? {} : typedFacts(kind, typed);
    }
    const record = await this.record(kind, id);
    return OPTIONAL_FACTS.map((factsOf) => factsOf(kind, record)).find(Boolean) ?? factsByName(record);
  }

  private stock(id: Uint8Array) {
    return unlessUnreadable(this.client.get(lots, toId("lot", id)));
  }

  private async read(kind: string, id: Uint8Array): Promise<unknown> {
    const space: Keyspace<Id<IdKind>, unknown> | undefined = isTypedKind(kind)
      ? KEYSPACES[kind]
      : entityOfKind(kind);
    return space && (await this.client.get(space, toId(kind, id)));
  }

  private async readName(kind: string, id: Uint8Array): Promise<string | undefined> {
    const { client } = this;
    if (kind === "acct") return await participantName(client, toId(kind, id));
    if (kind === "lot") return await this.lotName(toId(kind, id));
    const record = await this.record(kind, id);
    if (record === undefined) return undefined;
    const short = shortId(kind, toId(kind, id));
    const part = kind === "vers" ? (await this.record(kind, id))?.part : undefined;
    if (part !== undefined) return await this.partName(toId("vers", id));
    const certificate = kind === "cert" ? await this.record(kind, id) : undefined;
    if (certificate !== undefined) return `${await this.certificateName(certificate)} (${short})`;

    const name = await unlessUnreadable(recordName(client, kind, id, record));
    let own = short;
    if (name !== undefined) own = NUMBERED_KINDS.includes(kind) ? quoted(name) : `${name} (${short})`;
    return [own, ...(await this.parties(await this.facts(kind, id)))].join(" ");
  }

  /** A node can suggest another company's part with the same number, so that company is named. */
  private async partName(id: Id<"vers">): Promise<string | undefined> {
    const { part } = await this.client.require(designVersions, id);
    const owner = await ownerOf(this.client, id);
    const suffix = (await this.isMe(owner)) ? "" : ` of ${await this.name("acct", owner)}`;
    return part && `${quoted(partLabel(part))}${suffix}`;
  }

  private async lotName(id: Id<"lot">): Promise<string | undefined> {
    const stock = await this.stock(id);
    const batch = await this.client.get(batches, stock?.batch ?? id);
    if (batch?.number) return withBatch(await this.name("vers", batch.version), batch.number);
    const material = (await this.record("lot", id))?.class;
    const names = [batch && (await this.name("vers", batch.version)), material !== BATCH_CLASS && material];
    const name = names.filter(Boolean).join(", ");
    return name ? `${name} (${shortId("lot", id)})` : undefined;
  }

  private async certificateName({ standard, subject }: Records["cert"]): Promise<string> {
    const standardName = await this.name("stnd", standard);
    return `${standardName} certificate for ${await this.name(CERTIFIED_ID_KINDS[subject.kind], subject.id)}`;
  }

  private async parties(facts: RecordFacts): Promise<readonly string[]> {
    const { outsideSupplier } = facts;
    const parties = outsideSupplier ? [`from ${await this.partner(outsideSupplier)}`] : [];
    for (const [role, word] of PARTY_WORDS) {
      const party = facts[role];
      if (party !== undefined && !(await this.isMe(party))) {
        parties.push(`${word} ${await this.name("acct", party)}`);
      }
    }
    return parties;
  }

  private async isMe(account: Uint8Array): Promise<boolean> {
    // A dry run or a visitor can be without a key.
    const me = await this.client.me().catch(() => undefined);
    return me !== undefined && equalBytes(me, account);
  }
}
