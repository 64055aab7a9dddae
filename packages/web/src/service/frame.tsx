/** The tabs and the parts that the pages for claims, core deposits and licences share. */

import { type Digest, type Id, idToText } from "@touchmark/core";
import { tasksIn } from "@touchmark/tasks";
import * as service from "@touchmark/tasks/service";
import type { ComponentProps } from "preact";
import { useLiveRead } from "../account/reads.tsx";
import { allDeclared } from "../declarations/registry.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { UnitSerial } from "../records/links.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";

export const laterLifeTabs = () => allDeclared((it) => it.tabs?.["warranties"]);

export function UnitLink({ id }: { readonly id: Id<"unit"> }) {
  return (
    <a href={`/p/${idToText("unit", id)}`}>
      <UnitSerial id={id} />
    </a>
  );
}

export function DocumentLink({ by, digest }: { readonly by: Id<"acct">; readonly digest: Digest }) {
  const load = useLiveRead((client) => service.caseDocument(client, by, digest));
  const file = valueOfLoad(load);
  if (file !== undefined) return <a href={`/files/${idToText("file", file)}`}>Open the document</a>;
  return <span class="muted">{load.status === "loading" ? "Loading" : "None that you can read"}</span>;
}

export const SERVICE_TASKS = tasksIn(service);

/** The buttons of an open claim or deposit. */
export function CaseTasks<K, V>(props: ComponentProps<typeof RecordTasks<K, V>>) {
  return (
    <div class="row">
      <RecordTasks small {...props} />
    </div>
  );
}
