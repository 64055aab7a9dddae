/** The fields that the tasks of this domain share. */

import { InputError } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import type { Version } from "@touchmark/state";
import { field } from "../../fields/field.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { partField } from "../../fields/version.ts";
import { fitsPartText } from "../../records/part-lookup.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { isOwner } from "../designs/design-fields.ts";

export function ownPartField(fits: NonNullable<RecordOptions<"vers", Version>["where"]>) {
  return partField({
    hint: "The part's NUMBER, NUMBER@REVISION or id",
    where: async (it, viewer, id) =>
      it.part !== undefined && (await isOwner(it, viewer)) && (await fits(it, viewer, id)),
  }).positional();
}

export const OWN_PART = ownPartField(() => true);

export function partTextField(label: string, hint: string, bytesMax: number) {
  return field.parsed<string>(label, hint, {
    parse(entry) {
      const text = entry.trim();
      if (text !== "" && fitsPartText(text, bytesMax)) return text;
      throw new InputError(
        `invalid ${label.toLowerCase()} ${JSON.stringify(entry)}`,
        `Write one line of 1 to ${bytesMax} bytes.`,
      );
    },
    display: (it) => it,
  });
}

export function partReport(id: Id<"vers">, message: string) {
  const part = idToText("vers", id);
  return { message, part: id, next: [suggest("part.show", part)] };
}
