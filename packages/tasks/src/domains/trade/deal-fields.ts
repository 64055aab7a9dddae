/** The fields that orders, offers, RFQs and bids share. */

import type { FileInput } from "@touchmark/client/files";
import { equalBytes, type Id, type IdKind } from "@touchmark/core";
import {
  type Entity,
  kits,
  type Licence,
  licences,
  type Machine,
  machines,
  ORDER_UNITS_MAX,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { versionField } from "../../fields/version.ts";
import { resolve } from "../../records/names.ts";
import type { FieldContext, Viewer } from "../../runtime/field.ts";
import { type HashedFile, hashFile } from "../../shared/files/order-documents.ts";
import { orderField } from "./order-checks.ts";

type VersionOf = (context: FieldContext) => Promise<Id<"vers">>;

export const designField = versionField({
  label: "Part or design",
  where: (it) => it.status !== "RETIRED",
}).positional();
export const quantityField = field.integer("Quantity", "The number of units", 1, ORDER_UNITS_MAX);
export const currencyField = field.currency("The currency of all amounts. Default: the design's");
export const OTHER_OPTIONS = "Other options";

export const parentField = orderField(["make", "ship"], {
  label: "Parts for",
  hint: "Your own order, for which these units are parts",
})
  .optional()
  .under(OTHER_OPTIONS);

/** `readers` is a sentence that says who can read the document. */
export function contractField(readers: string) {
  return field
    .file("Contract", `A document that is part of the terms. ${readers}`)
    .optional()
    .under(OTHER_OPTIONS);
}

export function configurationField(readers: string) {
  return field
    .file(
      "Instructions for the maker",
      `A file with options for the units, such as colour or engraving. ${readers}`,
    )
    .optional();
}

/** A name is looked up among the records of the task's design. */
function findForVersion<Kind extends IdKind, V extends { readonly version: Id<"vers"> }>(
  entity: Entity<Id<Kind>, V>,
  versionOf: VersionOf,
): NonNullable<RecordOptions<Kind, V>["find"]> {
  return async (text, context, fits) => {
    const version = await versionOf(context);
    return await resolve(context.client, entity, text, {
      where: (it, id) => equalBytes(it.version, version) && fits(it, id),
    });
  };
}

export function dealKitField(versionOf: VersionOf) {
  const hint = "The published machine settings to use";
  return field
    .record(kits, { hint, where: (it) => it.status === "LIVE", find: findForVersion(kits, versionOf) })
    .optional()
    .under(OTHER_OPTIONS);
}

export function dealLicenceField(hint: string, versionOf: VersionOf) {
  const where = (it: Licence, { isMe }: Viewer) => it.status === "ACTIVE" && isMe(it.grantee);
  return field
    .record(licences, { hint, where, find: findForVersion(licences, versionOf) })
    .optional()
    .under(OTHER_OPTIONS);
}

export function fabricatorField(hint: string) {
  const where = (it: Machine, { isMe }: Viewer) =>
    isMe(it.owner) && it.kind === "fabricator" && it.status === "ACTIVE";
  return field.record(machines, { hint, where }).optional();
}

export async function hashOptional(file: FileInput | undefined): Promise<HashedFile | undefined> {
  return file && (await hashFile(file));
}
