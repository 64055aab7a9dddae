import { entityOfId, shortIdText } from "@touchmark/client/text";
import { type Id, idToText, toId } from "@touchmark/core";
import { fileRequests, files } from "@touchmark/state";
import { getIfReadable, recordName, type TaskClient } from "@touchmark/tasks/internal";
import { useCached } from "../../records/cache.ts";
import { fileTitle } from "../../records/file-title.ts";
import { recordHref } from "../../records/ids.ts";
import { LoadingText } from "../../ui/states.tsx";

interface Target {
  readonly name: string;
  readonly href: string;
}

async function fileTarget(client: TaskClient, id: Id<"file">): Promise<Target> {
  const name = await fileTitle(client, { id, record: await client.require(files, id) });
  return { name, href: `/files/${idToText("file", id)}` };
}

/** Reads the name and the link of the record with this id. Undefined if the participant may not read it. */
async function readTarget(client: TaskClient, text: string): Promise<Target | undefined> {
  const parsed = entityOfId(text);
  if (parsed === undefined) return undefined;
  const { kind, id, entity } = parsed;
  if (kind === "file") return await fileTarget(client, toId("file", id));
  if (kind === "freq") {
    const request = await client.require(fileRequests, toId("freq", id));
    return await fileTarget(client, request.file);
  }
  const record = await getIfReadable(client, entity, id);
  if (record === undefined) return undefined;
  const name = (await recordName(client, kind, id, record)) ?? shortIdText(text);
  return { name, href: recordHref(text) };
}

/** Names the order, design or other record that money is held or paid for. */
export function PaidFor({ record }: { readonly record: string }) {
  const load = useCached(`paid for ${record}`, (client) => readTarget(client, record));
  if (load.status === "loading") return <LoadingText />;
  const target = load.status === "done" ? load.value : undefined;
  if (target === undefined) return <code>{shortIdText(record)}</code>;
  return (
    <a href={target.href}>
      <bdi>{target.name}</bdi>
    </a>
  );
}
