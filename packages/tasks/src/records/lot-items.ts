import { type Id, idToText } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";
import { versionTitle } from "./design-metadata.ts";

interface LotContent {
  readonly version?: Id<"vers"> | undefined;
  readonly material: string;
}

/** Names each lot's `item` by its part or material, and reads each part only once. */
export async function withItemNames<Row extends LotContent>(client: TaskClient, lots: readonly Row[]) {
  const titles = new Map<string, string>();
  for (const { version } of lots) {
    if (version !== undefined && !titles.has(idToText("vers", version))) {
      titles.set(idToText("vers", version), await versionTitle(client, version));
    }
  }
  return lots.map((it) => ({
    ...it,
    item: (it.version && titles.get(idToText("vers", it.version))) ?? it.material,
  }));
}
