import { getTrace, listStock, NAME_CHARACTERS_MAX, requiredText, TRACE_RECORDS_MAX } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { lots } from "@touchmark/state";
import { revisionsOf, type TaskClient } from "@touchmark/tasks/internal";
import { findTraceStart, skipImplicitJobs } from "@touchmark/tasks/internal/production";
import { companyList, type Domain, provenIn } from "../reads.ts";

const RECORDS = new RegExp(
  `^[^,]{1,${NAME_CHARACTERS_MAX}}(?:,[^,]{1,${NAME_CHARACTERS_MAX}}){0,${TRACE_RECORDS_MAX - 1}}$`,
);

async function resolveTraced(client: TaskClient, query: URLSearchParams) {
  const texts = query.get("records")?.split(",") ?? [];
  const ids: string[] = [];
  for (const text of texts) {
    // One answer has one level of the graph, so a piece starts at its last lot, which names its customer.
    const { roots, position } = await findTraceStart(client, text, { direction: "backward" });
    if (roots.length === 0)
      throw new InputError(
        `none of your goods match ${JSON.stringify(text)}`,
        "Check the spelling.",
        "NOT_FOUND",
      );
    if (position !== undefined && texts.length === 1) return { records: roots.join(), position };
    ids.push(...roots);
  }
  if (ids.length <= TRACE_RECORDS_MAX) return { records: ids.join() };
  throw new InputError(
    `${ids.length} records match`,
    `Trace up to ${TRACE_RECORDS_MAX} of them at once: ${ids.join(", ")}.`,
    "AMBIGUOUS",
  );
}

export const productionDomain: Domain = {
  name: "production",
  reads: () => [
    companyList("production", "stock", "stock", listStock, {
      company: "owner",
      prove: provenIn(lots),
      omit: ["revisions"],
      resolve: (_, query) => Promise.resolve({ revisions: revisionsOf(query.get("part") ?? "") }),
    }),
    companyList("production", "trace", "trace", getTrace, {
      stricter: {
        records: requiredText(
          `Up to ${TRACE_RECORDS_MAX} ids, or batch, serial, order or delivery-note numbers, separated by commas.`,
          RECORDS,
        ),
      },
      resolve: resolveTraced,
      present: (client, items, query) =>
        skipImplicitJobs(client, items, query.get("direction") === "backward" ? "backward" : "forward"),
    }),
  ],
};
