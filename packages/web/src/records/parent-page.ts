import type { Id, IdKind } from "@touchmark/core";
import type { Entity } from "@touchmark/state";
import type { PageOfRecord } from "../declarations/record-kind.ts";
import { cached } from "./cache.ts";
import { parseId, recordHref } from "./ids.ts";

/** For a record that the user acts on from another record's page. `parentOf` returns that record's id. */
export function parentPage<Kind extends IdKind, V>(
  prefix: Kind,
  entity: Entity<Id<Kind>, V>,
  parentOf: (record: V) => string | undefined,
): PageOfRecord {
  return async (id, client) => {
    const record = await cached(client, `child record ${id}`, () => client.get(entity, parseId(prefix, id)));
    const parent = record === undefined ? undefined : parentOf(record);
    return parent && recordHref(parent);
  };
}
