/** What recalls and blocks mean for a job's material and for received lots. All of it is proven. */
import { InputError, type Suggestion } from "@touchmark/client";
import { openRecallsOn } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  acknowledgementOfLot,
  describeMark,
  type Job,
  jobAcknowledgements,
  type Recall,
  recallCounts,
  refusalOfMarks,
} from "@touchmark/state";
import { readGoodsWarnings, requireAcknowledged, usedLots } from "../../records/used-goods.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";

type Reader = Pick<TaskClient, "get">;
type Lots = readonly { readonly lot: Id<"lot"> }[];

interface MarkedLot {
  readonly lot: Id<"lot">;
  readonly code: NonNullable<ReturnType<typeof refusalOfMarks>>;
}

/** The limit is per issuer, so that one issuer's junk hides no other's reason. */
const ISSUER_REASONS_MAX = 8;

const ADVICE = {
  LOT_BLOCKED: "Use another lot. A block cannot be acknowledged.",
  RECALLS_PENDING: "Use another lot, or try again shortly.",
} as const;

/** The lots that the job, or else a new job, cannot use. `marks` is the number that acknowledges their recalls. */
async function readMarks(client: Reader, used: Lots, job?: Id<"job">) {
  const found: MarkedLot[] = [];
  let marks = 0;
  for (const { lot } of used) {
    const counts = await client.get(recallCounts, { kind: "lot", id: lot });
    if (counts === undefined) continue;
    marks += counts.added;
    const code = refusalOfMarks(counts, job && (await client.get(jobAcknowledgements, { job, lot })));
    if (code !== undefined) found.push({ lot, code });
  }
  return { found, marks };
}

/** The refusal that the lot's recalls and blocks cause, if any. */
export async function refusalOfLot(client: Reader, lot: Id<"lot">): Promise<MarkedLot["code"] | undefined> {
  return (await readMarks(client, [{ lot }])).found[0]?.code;
}

export async function isLotMarked(client: Reader, lot: Id<"lot">): Promise<boolean> {
  return (await refusalOfLot(client, lot)) !== undefined;
}

/** The lots whose recalls or blocks keep a job from consuming them. */
export async function unacknowledgedRecalls(
  client: TaskClient,
  id: Id<"job">,
  { lots }: Pick<Job, "lots">,
): Promise<readonly MarkedLot[]> {
  return (await readMarks(client, lots, id)).found;
}

async function describe(client: Reader, { lot, code }: MarkedLot): Promise<string> {
  const name = `lot ${shortId("lot", lot)}`;
  if (code === "LOT_BLOCKED") return `${name} contains blocked material`;
  if (code === "RECALLS_PENDING") return `the ledger is still copying recalls to ${name}`;

  const notices: Recall[] = [];
  for await (const it of openRecallsOn(client.get.bind(client), { kind: "lot", id: lot })) {
    notices.push({ ...it.record, reason: describeMark(it.record, it.decision) });
  }
  if (notices.length === 0) return `${name} still has the mark of a withdrawn recall`;

  const reasons = [...Map.groupBy(notices, (it) => idToText("acct", it.issuer)).values()].flatMap((all) => {
    const shown = all.slice(0, ISSUER_REASONS_MAX).map((it) => it.reason);
    return all.length > shown.length ? [...shown, `${all.length - shown.length} more by that issuer`] : shown;
  });
  const isRecalled = notices.some((it) => it.cause === "recall");
  return `${name} ${isRecalled ? "is recalled" : "has a quality warning"} (${reasons.join("; ")})`;
}

/** RC-14: the acknowledgement that a job with these lots needs. Throws unless the maker gives it. */
export async function acknowledgeLots(
  client: TaskClient,
  used: Lots,
  isAcknowledged: boolean,
): Promise<number | undefined> {
  const { found, marks } = await readMarks(client, used);
  if (found.length === 0) return undefined;
  for (const markedLot of found) {
    if (markedLot.code !== "LOT_RECALLED") {
      throw new InputError(await describe(client, markedLot), ADVICE[markedLot.code], markedLot.code);
    }
  }
  // The step checks this too, but a job may take a licence before it is opened.
  requireAcknowledged(client, await readGoodsWarnings(client, usedLots(found)), isAcknowledged);
  return marks;
}

/** RC-6: the `acknowledged` field for each lot that the caller accepts. Throws unless the caller acknowledges. */
export async function acknowledgeReceivedLots(
  client: Pick<TaskClient, "get" | "getMany">,
  accepted: readonly Id<"lot">[],
  isAcknowledged: boolean,
  retry: Suggestion,
  isReturn = false,
): Promise<readonly (number | undefined)[]> {
  const counts = await client.getMany(
    recallCounts,
    accepted.map((id) => ({ kind: "lot", id }) as const),
  );
  for (const [at, lot] of accepted.entries()) {
    const marks = counts[at];
    // QU-6: unlike a job, a receiver also acknowledges resolved failures.
    const code = refusalOfMarks(marks && { ...marks, resolved: undefined }, undefined);
    // The ledger refuses a pending lot in any case, and a blocked lot unless it is a return (RT-1).
    if (isAcknowledged || !(code === "LOT_RECALLED" || (code === "LOT_BLOCKED" && isReturn))) continue;
    throw new InputError(
      await describe(client, { lot, code }),
      "Reject these goods, or repeat the request and acknowledge the warnings.",
      "WARNING_UNACKNOWLEDGED",
      { fix: { ...retry, values: { acknowledgeWarnings: "true" } } },
    );
  }
  return counts.map(acknowledgementOfLot);
}

/** The ledger refuses only the job's output, by which time the machine has used the material. */
export async function requireUsableMaterial(
  client: TaskClient,
  id: Id<"job">,
  job: Pick<Job, "lots">,
): Promise<void> {
  const [first] = await unacknowledgedRecalls(client, id, job);
  if (first === undefined) return;
  // The ledger takes no acknowledgement while the lot's recalls are incomplete.
  if (first.code === "RECALLS_PENDING") {
    throw new InputError(await describe(client, first), "Try again shortly.", first.code);
  }

  const isBlock = first.code === "LOT_BLOCKED";
  const fix = suggest(`production.job.${isBlock ? "cancel" : "acknowledge-recall"}`, idToText("job", id));
  const advice = `Cancel the job${isBlock ? "" : ", or acknowledge the recall"}.`;
  throw new InputError(await describe(client, first), advice, first.code, { fix });
}
