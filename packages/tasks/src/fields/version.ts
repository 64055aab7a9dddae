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
    prefersDesigns: true,
    hint: "The design's title, a part number, or an id",
    ...options,
    find: (text, { client }, where) => resolveVersion(client, text, { where }),
  });
  return new Field<Id<"vers">>(
    { ...base.kind, argument: "design", display: (id, { client }) => quotedTitle(client, id) },
    base.options,
  );
}

/** Like `versionField`, for a task that usually takes a part. */
export function partField(options: Omit<RecordOptions<"vers", Version>, "find"> = {}): Field<Id<"vers">> {
  const base = versionField({
    label: "Part",
    prefersDesigns: false,
    hint: "Your part's NUMBER or NUMBER@REVISION, another company's as COMPANY/NUMBER, or an id",
    ...options,
  });
  return new Field<Id<"vers">>({ ...base.kind, argument: "part" }, base.options);
}
