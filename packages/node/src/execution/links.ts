/**
 * N-48: what has to do with what, made of events alone: an event that names a thing and somebody, or another thing,
 * links the two. So an account's orders are found without looking at everybody's.
 */
import { bytesToKey, type Fields, type IdKind, type Shape } from "@touchmark/core";
import { type Named, registry } from "@touchmark/state";

/** What can be listed by what it has to do with. New ones are added at the end. */
export const LINKED_KINDS = [
  "dsgn",
  "vers",
  "kit",
  "licn",
  "offr",
  "ordr",
  "rfq",
  "bid",
  "job",
  "unit",
  "seal",
  "lot",
  "mach",
  "stnd",
  "accr",
  "prog",
  "cert",
] as const satisfies readonly IdKind[];
export type LinkedKind = (typeof LINKED_KINDS)[number];

export interface Link {
  /** An id of any kind. */
  readonly of: Uint8Array;
  readonly kind: LinkedKind;
  readonly entity: Uint8Array;
}

interface FoundId {
  readonly kind: string;
  readonly id: Uint8Array;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Every id in a value, as its shape says. */
function* idsIn(shape: Shape, value: unknown): Iterable<FoundId> {
  if (shape.kind === "id" && value instanceof Uint8Array) yield { kind: shape.of, id: value };
  else if (shape.kind === "optional" && value !== undefined) yield* idsIn(shape.of, value);
  else if (shape.kind === "list" && Array.isArray(value)) for (const it of value) yield* idsIn(shape.of, it);
  else if (shape.kind === "tuple" && isRecord(value))
    for (const [name, of] of Object.entries(shape.fields)) yield* idsIn(of, value[name]);
  else if (shape.kind === "variant" && isRecord(value))
    for (const [name, of] of Object.entries(shape.kinds[String(value["kind"])] ?? {}))
      yield* idsIn(of, value[name]);
}

const FIELDS: ReadonlyMap<string, Fields> = new Map(registry.events.map((it) => [it.name, it.fields]));

/** The things that stand in fields of the event's own are linked with every id in it. */
export function linksOf(events: Iterable<Named>): readonly Link[] {
  const links = new Map<string, Link>();
  for (const event of events) {
    const fields = Object.entries(FIELDS.get(event.kind) ?? {});
    const ids = fields.flatMap(([name, { shape }]) => [...idsIn(shape, event[name])]);
    for (const [name, { shape }] of fields) {
      const { kind, id: entity } = [...idsIn(shape, event[name])][0] ?? {};
      const linked = LINKED_KINDS.find((it) => it === kind);
      if (linked === undefined || entity === undefined || shape.kind === "list") continue;
      for (const { id: of } of ids) {
        if (of !== entity) links.set(`${bytesToKey(of)}${bytesToKey(entity)}`, { of, kind: linked, entity });
      }
    }
  }
  return [...links.values()];
}
