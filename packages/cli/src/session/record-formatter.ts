/** Rewrites a record's JSON form for reading, with names, decimal money and units. */

import { isReadDenied } from "@touchmark/client";
import { entityOfKind, formatMeasurement, shortId, type Units, unitsOf } from "@touchmark/client/text";
import {
  Amount,
  type Id,
  idFromText,
  idToText,
  isRejection,
  type Json,
  Quantity,
  type Shape,
  toId,
} from "@touchmark/core";
import {
  isNamedKind,
  isTitledKind,
  participantName,
  recordName,
  type TaskClient,
} from "@touchmark/tasks/internal";
import { formatTime, isObject, type JsonObject } from "../terminal/output.ts";

/**
 * Makes the JSON of a record readable by following its shape: ids get names, and amounts, quantities and times
 * are formatted. It caches the label of each id, because a name may need a read from the node.
 */
export class RecordFormatter {
  private readonly client: TaskClient;
  private readonly labels = new Map<string, string>();

  constructor(client: TaskClient) {
    this.client = client;
  }

  async format(shape: Shape, json: Json, units: Units = {}): Promise<Json> {
    if (typeof json === "number") return await this.number(shape, json, units);
    if (shape.kind === "optional") return await this.format(shape.of, json, units);
    if (shape.kind === "id" && typeof json === "string") return await this.label(shape.of, json);
    if (shape.kind === "u64" && typeof json === "string") return formatTime(json).replace(/\.\d+Z$/, "Z");
    if (shape.kind === "list" && Array.isArray(json)) {
      const items: Json[] = [];
      for (const item of json) items.push(await this.format(shape.of, item, units));
      return items;
    }

    if (!isObject(json)) return json;
    if (shape.kind === "tuple") return await this.fields(shape.fields, json, units);
    return shape.kind === "variant"
      ? await this.fields(shape.kinds[`${json["kind"]}`] ?? {}, json, units)
      : json;
  }

  nameOf(account: Id<"acct">): Promise<string> {
    return this.label("acct", idToText("acct", account));
  }

  /** A participant's name, or a short id with the name of its record. */
  async label(kind: string, text: string): Promise<string> {
    const label = this.labels.get(text) ?? (await this.readLabel(kind, text));
    this.labels.set(text, label);
    return label;
  }

  /** The id in a record's own row. A name that is a field of the record has its own column. */
  async ownLabel(kind: string, text: string): Promise<string> {
    const idKind = entityOfKind(kind)?.idKind;
    const id = idKind === undefined ? undefined : idFromText(idKind, text);
    if (idKind === undefined || id === undefined || isRejection(id)) return text;
    return isTitledKind(kind) ? await this.label(kind, text) : shortId(idKind, id);
  }

  private async readLabel(kind: string, text: string): Promise<string> {
    const entity = entityOfKind(kind);
    const id = entity?.idKind === undefined ? undefined : idFromText(entity.idKind, text);
    if (entity?.idKind === undefined || id === undefined || isRejection(id)) return text;
    if (kind === "acct") return await participantName(this.client, toId("acct", id));

    const short = shortId(entity.idKind, id);
    if (!isNamedKind(kind)) return short;
    try {
      const record = await this.client.get(entity, id);
      const name = record === undefined ? undefined : await recordName(this.client, kind, id, record);
      return name === undefined ? short : `${short} (${name})`;
    } catch (error) {
      if (isReadDenied(error)) return short;
      throw error;
    }
  }

  private async number(shape: Shape, value: number, { currency, unit }: Units): Promise<Json> {
    const inner = shape.kind === "optional" ? shape.of : shape;
    if (inner === Amount.schema.shape && currency !== undefined) {
      return await this.client.money(value, currency);
    }
    return inner === Quantity.schema.shape && unit !== undefined ? formatMeasurement(value, unit) : value;
  }

  private async fields(
    shapes: Readonly<Record<string, Shape>>,
    json: JsonObject,
    outer: Units,
  ): Promise<Json> {
    const units = unitsOf(shapes, json, outer);
    const formatted: Record<string, Json> = {};
    for (const [name, value] of Object.entries(json)) {
      const shape = shapes[name];
      formatted[name] = shape === undefined ? value : await this.format(shape, value, units);
    }
    return formatted;
  }
}
