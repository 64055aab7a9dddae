/** The field that names a stored file. */

import type { Id } from "@touchmark/core";
import { type FileRecord, files } from "@touchmark/state";
import { field } from "../../fields/field.ts";
import { type RecordOptions, record } from "../../fields/records.ts";
import type { Field } from "../../runtime/field.ts";
import { resolveFile } from "../../shared/files/file-names.ts";

export const FILE_HINT = "The file's id, a design's title, or the id of a part, design, kit or order";

interface FileOptions extends Omit<RecordOptions<"file", FileRecord>, "find"> {
  /** The task's flag that makes a title mean the design's kit. */
  readonly kit?: Field<boolean, false>;
  /** Makes a title mean the version that the user is licensed for. */
  readonly isLicensed?: boolean;
}

export function fileField({ kit, isLicensed, ...options }: FileOptions = {}): Field<Id<"file">> {
  return record(files, {
    hint: FILE_HINT,
    ...options,
    async find(text, context) {
      const isKit = kit && (await context.valueOf(kit));
      const licensee = isLicensed ? await context.client.me() : undefined;
      return { id: await resolveFile(context.client, { text, isKit, licensee }) };
    },
  });
}

export const kitField = field.flag("Kit", "Use the settings file of the design's kit").hiddenBy("file");

/** The fields with which a task names its file. */
export function fileFields(options: Omit<FileOptions, "kit">) {
  return { file: fileField({ ...options, kit: kitField }).positional(), kit: kitField };
}
