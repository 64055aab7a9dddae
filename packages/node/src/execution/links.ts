/**
 * N-48: a secondary index built from events. An event that mentions an entity and another id links the two.
 * This finds an account's orders, for example, without scanning all orders.
 */
import { bytesToKey, type Fields, type Shape } from "@touchmark/core";
import { ENTITIES, isLinked, type Named, registry } from "@touchmark/state";

const LINK_INDEXES = new Map(ENTITIES.filter(isLinked).map((it) => [it.idKind, it.linkIndex]));

export interface Link {
  /** An id of any kind. */
  readonly of: Uint8Array;
  /** The `linkIndex` of the entity's kind. */
  readonly kind: number;
  readonly entity: Uint8Array;
}

interface FoundId {
  readonly kind: string;
  readonly id: Uint8Array;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Yields every id in a value, guided by its shape. */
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

/** Links each entity in a top-level field of an event to every other id in that event. */
export function linksOf(events: Iterable<Named>): readonly Link[] {
  const links = new Map<string, Link>();
  for (const event of events) {
    const fields = Object.entries(FIELDS.get(event.kind) ?? {});
    const ids = fields.flatMap(([name, { shape }]) => [...idsIn(shape, event[name])]);
    for (const [name, { shape }] of fields) {
      const { kind, id: entity } = [...idsIn(shape, event[name])][0] ?? {};
      const linked = LINK_INDEXES.get(kind ?? "");
      if (linked === undefined || entity === undefined || shape.kind === "list") continue;
      for (const { id: of } of ids) {
        if (of !== entity) links.set(`${bytesToKey(of)}${bytesToKey(entity)}`, { of, kind: linked, entity });
      }
    }
  }
  return [...links.values()];
}
