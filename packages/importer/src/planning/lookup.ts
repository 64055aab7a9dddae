/** Finds the records that a file names, with one request for many rows. */
import { bytesToKey, ID_BYTES, type Id, must, portableHasher, toId, utf8ToBytes } from "@touchmark/core";
import { designVersions, type Keyspace, type Part, partNumbers } from "@touchmark/state";
import { findPart, isPartNumber, resolveParticipant, type TaskClient } from "@touchmark/tasks/internal";
import { PARTNER_NAME_BYTES_MAX, type Partner, type PartnerList } from "@touchmark/tasks/internal/files";
import { checkEach, groupsOf, type Row } from "../reading/row.ts";
import {
  describePart,
  type NewPart,
  newNumberIn,
  type PartFields,
  revisionFieldOf,
  storedNumber,
} from "./new-parts.ts";

export interface FoundPart extends Part {
  readonly version: Id<"vers">;
  readonly isRetired: boolean;
  readonly isNew?: boolean;
  readonly isUnused?: boolean;
}

type PartName = readonly [number: string, revision: string];

/** Like `getMany`, for keys that an earlier read may not have found. */
export async function follow<K, V>(
  client: TaskClient,
  space: Keyspace<K, V>,
  keys: readonly (K | undefined)[],
): Promise<readonly (V | undefined)[]> {
  const values = (
    await client.getMany(
      space,
      keys.filter((it) => it !== undefined),
    )
  ).values();
  return keys.map((it) => (it === undefined ? undefined : values.next().value));
}

export function nameIn(row: Row, field = "part"): PartName {
  return [storedNumber(row.raw(field)), row.raw(revisionFieldOf(field))];
}

/** In order of preference: the exact revision, the newest one, and NUMBER@REVISION in one cell. */
function candidatesOf([number, revision]: PartName) {
  const [, before = "", after = ""] = /^(.*)@(.*)$/s.exec(number) ?? [];
  const others = [
    { number, revision: undefined },
    { number: before, revision: after },
  ];
  const candidates = [{ number, revision }, ...(revision === "" ? others : [])];
  return candidates.filter((it) => isPartNumber(it.number, it.revision));
}

/** The caller's parts that a file names. */
export class OwnParts {
  private readonly found = new Map<string, FoundPart>();
  /** By id, because a file can name one part in several ways. */
  private readonly corrected = new Map<string, FoundPart>();

  static async read(client: TaskClient, names: readonly PartName[]): Promise<OwnParts> {
    const parts = new OwnParts();
    const owner = await client.me();
    // A file can name one part a million times.
    const distinct = new Map<string, PartName>();
    for (const name of names) distinct.set(name.join("\n"), name);

    let pending = [...distinct].map(([key, name]) => [key, candidatesOf(name)] as const);
    while (pending.length > 0) {
      const keys = pending.map(([, [first]]) => first && { owner, ...first });
      const ids = await follow(client, partNumbers, keys);
      const records = await follow(client, designVersions, ids);
      for (const [at, [name, candidates]] of pending.entries()) {
        const version = ids[at];
        const record = records[at];
        if (version && record?.part) {
          parts.found.set(name, {
            ...record.part,
            version,
            isRetired: record.status === "RETIRED",
            isUnused: record.isUnused === true,
          });
        }
        candidates.shift();
      }
      pending = pending.filter(([name, candidates]) => candidates.length > 0 && !parts.found.has(name));
    }
    return parts;
  }

  /** Adds the parts that the ledger lacks. Their ids are placeholders, which are good only for checking the file. */
  async addMissing(rows: readonly Row[], described: readonly PartFields[]): Promise<readonly NewPart[]> {
    const all = rows
      .filter((it) => it.problem === undefined)
      .flatMap((row) =>
        described.map((fields) => ({ row, fields, key: nameIn(row, fields.number).join("\n") })),
      );
    const missing = await checkEach(
      all.filter((it) => !this.found.has(it.key)),
      (it) => ({ ...it, ...newNumberIn(it.row, it.fields.number) }),
    );

    // A row without a revision means the newest one, which is registered last.
    const revised = groupsOf(
      missing.filter((it) => it.revision !== ""),
      (it) => it.key,
    ).map(([it]) => it);
    const newest = new Map(revised.map((it) => [it.number, it.key]));
    const mentions = missing.toSorted((a, b) => Number(a.revision === "") - Number(b.revision === ""));
    const groups = groupsOf(
      mentions,
      ({ number, revision, key }) => (revision === "" && newest.get(number)) || key,
    );

    return await checkEach(groups, async (group) => {
      const { number, revision, key } = group[0];
      const details = await describePart(group);
      if (details === undefined) return undefined;

      const part = { number, revision, ...details };
      const version = toId("vers", portableHasher.sha256(utf8ToBytes(key)).slice(0, ID_BYTES));
      for (const mention of group) {
        this.found.set(mention.key, { ...part, version, isRetired: false, isNew: true });
      }
      return { part, rows: group.map((it) => it.row) };
    });
  }

  /** The key is the same for all rows that name one part, however they write it. */
  keyOf(row: Row, field = "part"): string {
    const name = nameIn(row, field).join("\n");
    const part = this.found.get(name);
    return part === undefined ? name : `${part.number}\n${part.revision}`;
  }

  setUnit(part: FoundPart, unit: string): void {
    this.corrected.set(bytesToKey(part.version), { ...part, unit });
  }

  find(row: Row, field: string, name = nameIn(row, field)): FoundPart | undefined {
    const part = this.found.get(name.join("\n"));
    return part && (this.corrected.get(bytesToKey(part.version)) ?? part);
  }

  named(row: Row, field = "part", name = nameIn(row, field)): FoundPart {
    row.required(field);
    const label = JSON.stringify(name.filter(Boolean).join("@"));
    return (
      this.find(row, field, name) ??
      row.fail(field, `you have no part ${label}. Check its spelling and case, or import it first.`)
    );
  }
}

export function requireLive(row: Row, field: string, part: FoundPart): void {
  if (part.isRetired) row.fail(field, `the part ${part.number} is retired`);
}

export async function memberIn(client: TaskClient, row: Row): Promise<Id<"acct">> {
  return await resolveParticipant(client, row.required("member")).catch((error: unknown) =>
    row.failWith("member", error),
  );
}

/** Reads one part at a time, because a node denies a whole request if one of its parts is not shared. */
export async function memberPartIn(client: TaskClient, row: Row, own: FoundPart): Promise<Id<"vers">> {
  const name = `${row.required("member")}/${row.required("supplierPart")}`;
  const version =
    (await findPart(client, name)) ??
    row.fail("supplierPart", `${name} does not exist, or is not shared with you`);
  const { unit } = must((await client.require(designVersions, version)).part, "the numbered part");
  if (unit !== own.unit) row.fail("supplierPart", `${name} has another unit than ${own.number}`);
  return version;
}

export function supplierIn(row: Row, partners: PartnerList, field = "supplier"): Partner {
  const name = row.required(field, PARTNER_NAME_BYTES_MAX);
  return row.parse(field, () => partners.findOrAdd(name));
}
