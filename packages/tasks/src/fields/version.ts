/** The field that names a version of a design. */
import type { Id } from "@touchmark/core";
import { designVersions, type Version } from "@touchmark/state";
import { quotedTitle, resolveVersion } from "../records/design-lookup.ts";
import { Field } from "../runtime/field.ts";
import { type RecordOptions, record } from "./records.ts";

/** Accepts a title, or the id of a design or a version. A message shows the title in quotes. */
export function versionField(options: Omit<RecordOptions<"vers", Version>, "find"> = {}): Field<Id<"vers">> {
  const base = record(designVersions, {
    label: "Design",
    hint: "The design's title, or the id of the design or of a version",
    ...options,
    find: (text, { client }, where) => resolveVersion(client, text, { where }),
  });
  return new Field<Id<"vers">>(
    { ...base.kind, argument: "design", display: (id, { client }) => quotedTitle(client, id) },
    base.options,
  );
}
