import { recycledShareText } from "@touchmark/client/light";
import { timeToText } from "@touchmark/client/text";
import type { Id, Nanos } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { laterLifeOf } from "@touchmark/tasks/internal/service";
import type { Row } from "../../terminal/output.ts";

function dayOf(time: Nanos): string {
  return timeToText(time).replace(/T.*/, "");
}

/** The lines that `unit show` adds. A new unit without a warranty has none. */
export async function laterLifeFields(client: TaskClient, unit: Id<"unit">): Promise<Row> {
  const { work, warranties, recycledContent } = await laterLifeOf(client, unit);
  const covers = warranties.map(({ number, basis, warrantor, until, isUnhonoured }) => [
    `warranty ${number}`,
    `${basis}, owed by ${warrantor}, ${client.now() <= until ? "until" : "ended"} ${dayOf(until)}${isUnhonoured ? ", NOT HONOURED" : ""}`,
  ]);
  return {
    condition: work.map(({ label, by, at }) => `${label} by ${by} on ${dayOf(at)}`).join(", ") || undefined,
    ...Object.fromEntries(covers),
    material: recycledContent.map(recycledShareText).join(", ") || undefined,
  };
}
