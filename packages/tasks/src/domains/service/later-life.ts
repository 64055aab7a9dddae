import { type LaterLife, readLaterLife } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";

/** Like the passport's, with participants as names. */
export async function laterLifeOf(client: TaskClient, unit: Id<"unit">): Promise<LaterLife<string>> {
  return await readLaterLife(
    (space, key) => client.get(space, key),
    (id) => participantName(client, id),
    unit,
  );
}
