/** Names, units and currencies of the records that operations refer to. Each is read once, with a proof. */

import { InputError, ignoreDenial } from "@touchmark/client";
import { entityOfKind, partLabel, printable, shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, toDigest, toId } from "@touchmark/core";
import {
  BATCH_CLASS,
  batches,
  designVersions,
  lots,
  type Op,
  publicLots,
  publicSeals,
  publicUnits,
  receiptCharges,
  shipmentPrices,
  unitOfVersion,
} from "@touchmark/state";
import { PartnerList } from "../files/partner-list.ts";
import { ownerOf } from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import { recordName } from "../records/record-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { currencyOfRecord } from "../runtime/input.ts";

export type Values = Readonly<Record<string, unknown>>;

/** A part, a material or a lot. */
export interface Goods {
  readonly name: string;
  /** Undefined if its record cannot be read. */
  readonly unit: string | undefined;
}

/** Its parties and its name identify a record of these kinds. Any other name is followed by the short id. */
const NUMBERED_KINDS = ["pord", "ship", "crdn", "unit", "mach", "stnd"];

/** The word before a party, by the record's field. */
const PARTY_WORDS = {
  supplier: "from",
  sender: "from",
  creditor: "from",
  bidder: "from",
  receiver: "to",
  buyer: "for",
  payee: "for",
  grantee: "for",
  maker: "by",
};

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
  private readonly records = new Map<string, Promise<Values | undefined>>();
  private readonly names = new Map<string, Promise<string>>();
  private partners: Promise<PartnerList | undefined> | undefined;

  constructor(client: TaskClient, ops: readonly Op[]) {
    this.client = client;
    this.ops = ops;
  }

  record(kind: string, id: Uint8Array): Promise<Values | undefined> {
    const key = `${kind} ${bytesToKey(id)}`;
    const record =
      this.records.get(key) ?? unlessUnreadable(this.read(kind, id)).then((it) => it && Object(it));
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
    const own = record && (await unlessUnreadable(recordName(this.client, kind, id, record)));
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
    const record = await this.record(kind, id);
    if (record === undefined) return undefined;
    if (kind === "vers") return unitOfVersion(Object(record));
    const { unit, version }: Values = { ...record, ...Object(record["terms"] ?? record["agreement"]) };
    if (typeof unit === "string") return unit;
    return version instanceof Uint8Array ? await this.unit("vers", version) : undefined;
  }

  /** The currency of the amounts that refer to the record. */
  async currency(kind: string, id: Uint8Array): Promise<string | undefined> {
    const { client } = this;
    if (kind === "ship") {
      // The amounts of a return are in its price, because it charges nothing.
      const charge = await unlessUnreadable(client.get(receiptCharges, toId(kind, id)));
      return (charge ?? (await unlessUnreadable(client.get(shipmentPrices, toId(kind, id)))))?.currency;
    }
    const record = kind === "lot" ? await this.stock(id) : await this.record(kind, id);
    const { rfq, version }: Values = Object(record);
    const [linkKind, link] = rfq ? ["rfq", rfq] : ["vers", version];
    const own = record && currencyOfRecord(record);
    return own ?? (link instanceof Uint8Array ? await this.currency(linkKind, link) : undefined);
  }

  private stock(id: Uint8Array) {
    return unlessUnreadable(this.client.get(lots, toId("lot", id)));
  }

  /** Prefers the public part of a record, which a node cannot deny to an honest caller. */
  private async read(kind: string, id: Uint8Array): Promise<unknown> {
    if (kind === "lot") return await this.client.get(publicLots, toId(kind, id));
    if (kind === "unit") return await this.client.get(publicUnits, toId(kind, id));
    if (kind === "seal") return await this.client.get(publicSeals, toId(kind, id));
    const entity = entityOfKind(kind);
    return entity && (await this.client.get(entity, toId(kind, id)));
  }

  private async readName(kind: string, id: Uint8Array): Promise<string | undefined> {
    const { client } = this;
    if (kind === "acct") return await participantName(client, toId(kind, id));
    if (kind === "lot") return await this.lotName(toId(kind, id));
    const record = await this.record(kind, id);
    if (record === undefined) return undefined;
    const short = shortId(kind, toId(kind, id));
    if (kind === "vers" && record["part"] !== undefined) return await this.partName(toId(kind, id));
    if (kind === "cert") return `${await this.certificateName(record)} (${short})`;
    const name = await unlessUnreadable(recordName(client, kind, id, record));
    const own =
      name === undefined ? short : NUMBERED_KINDS.includes(kind) ? quoted(name) : `${name} (${short})`;
    return [own, ...(await this.parties(record))].join(" ");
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
    const material = (await this.record("lot", id))?.["class"];
    const names = [batch && (await this.name("vers", batch.version)), material !== BATCH_CLASS && material];
    const name = names.filter(Boolean).join(", ");
    return name ? `${name} (${shortId("lot", id)})` : undefined;
  }

  private async certificateName({ standard, subject }: Values): Promise<string> {
    const { kind, id } = Object(subject);
    const idKind = kind === "version" ? "vers" : kind === "machine" ? "mach" : kind;
    return `${await this.name("stnd", Object(standard))} certificate for ${await this.name(idKind, id)}`;
  }

  private async parties(record: Values): Promise<readonly string[]> {
    // A hold names its payee under `owner`.
    const fields: Values = { ...record, ...Object(record["terms"]), payee: Object(record["owner"]).payee };
    const { outsideSupplier } = fields;
    const parties =
      outsideSupplier instanceof Uint8Array ? [`from ${await this.partner(outsideSupplier)}`] : [];
    for (const [field, word] of Object.entries(PARTY_WORDS)) {
      const party = fields[field];
      if (party instanceof Uint8Array && !(await this.isMe(party))) {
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
