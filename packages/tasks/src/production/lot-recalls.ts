/** What recalls and blocks mean for a job's material. All of it is proven. */
import { InputError } from "@touchmark/client";
import { openRecallsOn } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  coversIssuer,
  INHERITED_MARKS_MAX,
  type Job,
  jobAcknowledgements,
  type Recall,
  recalls,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import type { Found } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";

type LotRecall = Found<"rcll", Recall> & { readonly lot: Id<"lot"> };
type Lots = readonly { readonly lot: Id<"lot"> }[];

/** Each open recall or block of these lots, once, without one issuer's excess (RC-14). */
export async function recallsOfLots(
  client: Pick<TaskClient, "get">,
  used: Lots,
): Promise<readonly LotRecall[]> {
  const found = new Map<string, LotRecall>();
  for (const { lot } of used) {
    const subject = { kind: "lot", id: lot } as const;
    for await (const it of openRecallsOn(client.get.bind(client), subject, INHERITED_MARKS_MAX)) {
      const notices = [...found.values()].map(({ record }) => record);
      if (it.record.isBlock || !coversIssuer(notices, it.record.issuer))
        found.set(idToText("rcll", it.id), { ...it, lot });
      // RC-13: no job can use more.
      if (found.size === INHERITED_MARKS_MAX) return [...found.values()];
    }
  }
  return [...found.values()];
}

/** The recalls and blocks that keep a job from consuming its material. */
export async function unacknowledgedRecalls(
  client: TaskClient,
  id: Id<"job">,
  { lots }: Pick<Job, "lots">,
): Promise<readonly LotRecall[]> {
  const found = await recallsOfLots(client, lots);
  const acknowledged = found.length === 0 ? [] : ((await client.get(jobAcknowledgements, id)) ?? []);
  const notices = await Promise.all(acknowledged.map((it) => client.get(recalls, it)));
  const isAcknowledged = (recall: LotRecall) =>
    acknowledged.some((it) => equalBytes(it, recall.id)) || coversIssuer(notices, recall.record.issuer);
  return found.filter((it) => it.record.isBlock || !isAcknowledged(it));
}

export const acknowledgeLotField = field.flag(
  "Acknowledge a recall",
  "Use a lot that you name even if it is recalled. The units are then recalled too",
);

function describe({ lot, record: { isBlock, reason } }: LotRecall): string {
  return `lot ${shortId("lot", lot)} ${isBlock ? "contains blocked material" : `is recalled (${reason})`}`;
}

/** RC-14: the recalls that a job with these lots must name. Throws unless the maker acknowledges them. */
export async function acknowledgeLots(
  client: TaskClient,
  used: Lots,
  isAcknowledged: boolean,
): Promise<readonly Id<"rcll">[] | undefined> {
  const found = await recallsOfLots(client, used);
  if (found.length === 0) return undefined;
  const block = found.find((it) => it.record.isBlock);
  if (block !== undefined)
    throw new InputError(describe(block), "Use another lot. A block cannot be acknowledged.", "LOT_BLOCKED");
  const reasons = found.map(describe).join(", and ");
  if (!isAcknowledged)
    throw new InputError(
      reasons,
      "Use another lot, or repeat the request and acknowledge the recall.",
      "LOT_RECALLED",
    );
  const notes = [`Each unit's passport will show the recall, because ${reasons}.`];
  await client.confirm({ title: "Use recalled material", lines: [], notes });
  return found.map((it) => it.id);
}

/** The ledger refuses only the job's output, by which time the machine has used the material. */
export async function requireUsableMaterial(
  client: TaskClient,
  id: Id<"job">,
  job: Pick<Job, "lots">,
): Promise<void> {
  const [first] = await unacknowledgedRecalls(client, id, job);
  if (first === undefined) return;
  const { isBlock } = first.record;
  const fix = suggest(`production.job.${isBlock ? "cancel" : "acknowledge-recall"}`, idToText("job", id));
  const advice = `Cancel the job${isBlock ? "" : ", or acknowledge the recall"}.`;
  throw new InputError(describe(first), advice, isBlock ? "LOT_BLOCKED" : "LOT_RECALLED", { fix });
}
