import { threadEntry } from "@touchmark/api";
import type { Api } from "@touchmark/client";
import {
  type LightClient,
  type ProvenThread,
  readThread,
  readUnitLinks,
  unlessRestricted,
  verifyAuthenticity,
} from "@touchmark/client/light";
import { formatMeasurement, formatTotals, shortId, shownJson } from "@touchmark/client/text";
import { fromJson, type Id, idFromText, idToText, isRejection, type Json, toJson } from "@touchmark/core";
import {
  batches,
  designVersions,
  meterTotals,
  publicJobs,
  publicLots,
  publicMachines,
  publicUnits,
  registry,
  unitDetails,
} from "@touchmark/state";
import { describeQuality, namedUnits, type TaskClient, versionTitle } from "@touchmark/tasks/internal";
import { formatTime, isObject, type JsonObject, objectOf, textOf } from "../../terminal/output.ts";
import { authenticityJson, authenticityLines, passportName } from "./authenticity-output.ts";

interface Branch {
  readonly text: string;
  readonly branches?: readonly Branch[];
}

/** Renders a tree with box-drawing characters. */
function treeLines({ text, branches = [] }: Branch): readonly string[] {
  const below = branches.flatMap((branch, at) => {
    const isLast = at === branches.length - 1;
    return treeLines(branch).map((line, i) => {
      const stem = i === 0 ? (isLast ? "└─ " : "├─ ") : isLast ? "   " : "│  ";
      return `${stem}${line}`;
    });
  });
  return [text, ...below];
}

/** Matches an id, to abbreviate it. JSON output has the full ids. */
const LONG_ID = /^([a-z]{3,4}1[a-z0-9]{8})[a-z0-9]{24,}$/;
/** Limits recursion into a unit's parts. The ledger never allows parts to be nested this deeply. */
const DEPTH_MAX = 16;

/** Combines the numbers of a condition report with their unit. */
function withUnits(fields: JsonObject): JsonObject {
  const { min, max, in: unit, ...rest } = fields;
  if (typeof min !== "number" || typeof max !== "number" || typeof unit !== "string") return fields;
  return { ...rest, min: formatMeasurement(min, unit), max: formatMeasurement(max, unit) };
}

interface ThreadTree extends Branch {
  readonly height: number;
  /** The unit's own events, excluding those of its parts. */
  readonly events: number;
}

/** Formats a digital thread. Everything in it, including names, is verified by the light client. */
export class ThreadFormatter {
  private readonly api: Api;
  private readonly client: TaskClient;
  private readonly light: LightClient;

  constructor(client: TaskClient) {
    this.api = client.api;
    this.client = client;
    this.light = client.light;
  }

  async json(unit: Id<"unit">): Promise<Readonly<Record<string, unknown>>> {
    const thread = await this.threadJson(unit);
    return { authenticity: authenticityJson(await verifyAuthenticity(this.light, { unit })), ...thread };
  }

  private async threadJson(unit: Id<"unit">, depth = 0): Promise<Readonly<Record<string, unknown>>> {
    const { unit: record, height, items } = await readThread(this.api, this.light, unit);
    const parts: Readonly<Record<string, unknown>>[] = [];
    for (const { unit: part, slot } of await this.partsOf(unit, record, depth)) {
      parts.push({ slot, ...(await this.threadJson(part, depth + 1)) });
    }
    const events = items.map((it) => toJson(threadEntry, it));
    const { serial, status, quality, isVerdictStated } = record;
    return { unit: idToText("unit", unit), height, serial, status, quality, isVerdictStated, events, parts };
  }

  /** The parts whose digital threads the caller may read. */
  private async partsOf(id: Id<"unit">, details: ProvenThread["unit"], depth: number) {
    const { client } = this;
    const { parts } = await readUnitLinks(client, id, details);
    const read = async (part: Id<"unit">) =>
      await unlessRestricted(await client.require(namedUnits, part), client.get(unitDetails, part));
    const readable: typeof parts = [];
    for (const part of depth < DEPTH_MAX ? parts : []) if (await read(part.unit)) readable.push(part);
    return readable;
  }

  async lines(unit: Id<"unit">): Promise<readonly string[]> {
    const tree = await this.tree(unit);
    // Checked after the thread, so that the result is no older than any event shown.
    const authenticity = await verifyAuthenticity(this.light, { unit });
    const summary = `Verified all ${tree.events} events against the validators' signatures at height ${tree.height}.`;
    const { result } = authenticity;
    const warning =
      result === "genuine" ? [] : [`This does not make the unit genuine. Its result is "${result}".`];
    return [...authenticityLines(authenticity), ...treeLines(tree), summary, ...warning];
  }

  private async tree(unit: Id<"unit">, depth = 0): Promise<ThreadTree> {
    const thread = await readThread(this.api, this.light, unit);
    const { serial, status, quality } = thread.unit;
    const parts: Branch[] = [];
    for (const { unit: part, slot } of await this.partsOf(unit, thread.unit, depth)) {
      const { text, branches = [] } = await this.tree(part, depth + 1);
      parts.push({ text: `${slot}: ${text}`, branches });
    }
    const grade = quality === "NONE" ? "" : `, ${describeQuality(thread.unit)}`;
    return {
      text: `${serial}  ${idToText("unit", unit)}  ${status}${grade}`,
      height: thread.height,
      events: thread.items.length,
      branches: [
        { text: "origin", branches: await this.origin(thread) },
        { text: "events", branches: await this.eventLines(thread) },
        ...(parts.length === 0 ? [] : [{ text: "parts", branches: parts }]),
      ],
    };
  }

  /** The maker, machine, design and material. */
  private async origin({ unit }: ProvenThread): Promise<readonly Branch[]> {
    const { maker, version, job } = unit;
    const jobRecord = (await unlessRestricted(unit, this.light.read(publicJobs, job)))?.value;
    const { value: design } = await this.light.read(designVersions, version);
    const machine = jobRecord?.machine && (await this.light.read(publicMachines, jobRecord.machine)).value;
    const authors: string[] = [];
    for (const it of design?.status === "UNLISTED" ? [] : (design?.confirmedAuthors ?? [])) {
      authors.push(await passportName(this.client, it));
    }
    const byAuthors = authors.length === 0 ? "" : ` by ${authors.join(", ")}`;
    const parents: Branch[] = [];
    for (const it of design?.parents ?? []) {
      parents.push({ text: `remix of ${await this.designOf(it.version)}` });
    }
    const materials: Branch[] = [];
    for (const lot of jobRecord?.lots ?? []) materials.push(await this.material(lot));
    const isDeclared = jobRecord !== undefined && jobRecord.machine === undefined;
    const declaration = isDeclared ? ", by its own declaration, without machine records" : "";
    const equipment = machine === undefined ? declaration : ` on ${machine.model} (${machine.serial})`;
    return [
      { text: `made by ${await passportName(this.client, maker)}${equipment}` },
      {
        text: `${design?.part ? "part" : "design"} ${await this.designOf(version)}${byAuthors}`,
        branches: parents,
      },
      ...materials,
    ];
  }

  private async material(id: Id<"lot">): Promise<Branch> {
    const { value: lot } = await this.light.read(publicLots, id);
    const names = await Promise.all((lot?.suppliers ?? []).map((it) => passportName(this.client, it)));
    const supplier = names.length === 0 ? "" : ` from ${names.join(", ")}`;
    return { text: `material ${lot?.class ?? ""} ${shortId("lot", id)}${supplier}` };
  }

  private async eventLines({ items, unit }: ProvenThread): Promise<readonly Branch[]> {
    const batch = unit.batch && (await this.client.get(batches, unit.batch));
    const hasJob = batch === undefined || batch.origin === "machine";
    const lines: Branch[] = [];
    for (const item of items) {
      const { time, disclosed } = objectOf(toJson(threadEntry, item));
      const {
        kind: _,
        unit: __,
        ...fields
      } = objectOf(shownJson(registry.eventSchema.shape, objectOf(disclosed)["event"] ?? null));
      const values = item.disclosed === undefined ? ["(private)"] : [];
      for (const [name, value] of Object.entries(withUnits(fields))) {
        if (hasJob || name !== "job") values.push(await this.field(name, value));
      }
      const text = `${formatTime(textOf(time))}  ${item.kind}  ${values.filter(Boolean).join(", ")}`;
      lines.push({ text });
    }
    return lines;
  }

  /** Shows participants by name. Digests and nested values appear only in JSON output. */
  private async field(name: string, value: Json): Promise<string> {
    const totals = Array.isArray(value) ? fromJson(meterTotals, value) : undefined;
    if (totals !== undefined && !isRejection(totals) && totals.length > 0) {
      return `${name} ${formatTotals(totals)}`;
    }
    if (Array.isArray(value) || isObject(value) || value === null) return "";
    const text = textOf(value);
    if (text === "" || /^[0-9a-f]{32,}$/.test(text)) return "";
    const account = idFromText("acct", text);
    if (!isRejection(account)) return `${name} ${await passportName(this.client, account)}`;
    return `${name} ${(await this.labelOf(text)) ?? formatTime(text).replace(LONG_ID, "$1")}`;
  }

  /** The title of a version, or the serial number of a machine or unit. */
  private async labelOf(text: string): Promise<string | undefined> {
    const version = idFromText("vers", text);
    const machine = idFromText("mach", text);
    const unit = idFromText("unit", text);
    if (!isRejection(version)) return await versionTitle(this.client, version);
    if (!isRejection(machine)) return (await this.client.get(publicMachines, machine))?.serial;
    return isRejection(unit) ? undefined : (await this.client.get(publicUnits, unit))?.serial;
  }

  /** Anyone can choose any title, so the id follows it. */
  private async designOf(version: Id<"vers">): Promise<string> {
    const title = await versionTitle(this.client, version);
    const id = shortId("vers", version);
    return title === id ? id : `${title} (${id})`;
  }
}
