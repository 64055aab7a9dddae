/** The fields that the tasks of this domain share. */

import { type Id, idToText } from "@touchmark/core";
import { designs, type Version } from "@touchmark/state";
import type { RecordOptions } from "../../fields/records.ts";
import { versionField } from "../../fields/version.ts";
import type { Field, Viewer } from "../../runtime/field.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";

export async function isOwner({ design }: Version, { client, isMe }: Viewer): Promise<boolean> {
  return isMe((await client.require(designs, design)).owner);
}

type Where = NonNullable<RecordOptions<"vers", Version>["where"]>;

/** The task's first argument. */
export function designField(where: Where): Field<Id<"vers">> {
  return versionField({ where }).positional().flag("design");
}

/** A LIVE version of a design that the user owns. */
export function ownDesignField(where: (version: Version) => boolean = () => true): Field<Id<"vers">> {
  return designField((it, viewer) => it.status === "LIVE" && where(it) && isOwner(it, viewer));
}

export function versionReport(version: Id<"vers">, message: string): TaskReport {
  return { message, next: [suggest("design.show", idToText("vers", version))] };
}
