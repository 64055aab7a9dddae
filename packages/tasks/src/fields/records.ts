/** Fields that name a record or a participant. Their values are ids. */

import { assert, type Id, type IdKind, idFromText, idToText, isRejection } from "@touchmark/core";
import type { Entity, Role } from "@touchmark/state";
import { kindOf, participantName, preferring, resolve, resolveParticipant } from "../records/names.ts";
import { isNamedKind, isTitledKind } from "../records/record-names.ts";
import type { Field, FieldContext, Viewer } from "../runtime/field.ts";
import { shortId } from "../runtime/ids.ts";
import { viewerOf } from "../runtime/input.ts";
import { parsed } from "./parsed.ts";

/** Resolves a name with `find`. A retry gets the same id, even if the record has been deleted since. */
export async function lookUpId<Kind extends IdKind>(
  context: FieldContext,
  kind: Kind,
  text: string,
  find: () => Promise<Id<Kind>>,
): Promise<Id<Kind>> {
  const id = idFromText(
    kind,
    await context.lookUp(`${kind} ${text}`, async () => idToText(kind, await find())),
  );
  assert(!isRejection(id), "a saved name has a valid id");
  return id;
}

export function lookUpParticipant(context: FieldContext, text: string): Promise<Id<"acct">> {
  return lookUpId(context, "acct", text, () => resolveParticipant(context.client, text));
}

/** A form suggests the participants that have `role`. */
export function participant(label: string, hint?: string, role?: Role): Field<Id<"acct">> {
  return parsed(label, hint, {
    control: { kind: "participant", role },
    argument: "participant",
    parse: (text, context) => lookUpParticipant(context, text),
    display: (id, { client }) => participantName(client, id),
  });
}

export interface RecordOptions<Kind extends IdKind, V> {
  readonly label?: string;
  readonly hint?: string;
  readonly prefersDesigns?: boolean;
  readonly isWholeBatch?: boolean | undefined;
  readonly takesBatchNumber?: boolean | undefined;
  /** Whether the viewer can use this record. It chooses among records with one name, and decides which buttons appear. */
  readonly where?: (record: V, viewer: Viewer, id: Id<Kind>) => boolean | Promise<boolean>;
  /** The default is the short id. */
  readonly display?: (id: Id<Kind>, context: FieldContext) => string | Promise<string>;
  /** Replaces the lookup by id, id prefix or name. `fits` is `where` for the user. */
  readonly find?: (
    text: string,
    context: FieldContext,
    fits: (record: V, id: Id<Kind>) => boolean | Promise<boolean>,
  ) => Promise<{ readonly id: Id<Kind> }>;
}

export function record<Kind extends IdKind, V>(
  entity: Entity<Id<Kind>, V>,
  options: RecordOptions<Kind, V> = {},
): Field<Id<Kind>> {
  const { noun } = entity;
  const kind = kindOf(entity);
  const {
    label = noun.replace(/^./, (it) => it.toUpperCase()),
    hint = `The ${noun}'s id or id prefix${isTitledKind(kind) ? ", or the title of its design" : isNamedKind(kind) ? ", or its name" : ""}`,
    where = () => true,
    display = (id) => shortId(kind, id),
    find = (text, { client }, fits) => resolve(client, entity, text, { where: fits }),
  } = options;
  return parsed<Id<Kind>>(label, hint, {
    control: {
      kind: "record",
      entity,
      fits: where,
      prefersDesigns: options.prefersDesigns,
      isWholeBatch: options.isWholeBatch,
      takesBatchNumber: options.takesBatchNumber,
    },
    argument: noun,
    parse: (text, context) =>
      lookUpId(context, kind, text, async () => {
        const viewer = await viewerOf(context.client);
        // A record that does not fit is still found, so that the task can say why.
        const fitting = find(text, context, (it, id) => where(it, viewer, id));
        return (await preferring(fitting, () => find(text, context, () => true))).id;
      }),
    display,
  });
}
