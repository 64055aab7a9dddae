/** Incoming inspections, and decisions about failed lots. */

import { InputError, op } from "@touchmark/client";
import { type OpenRecall, openRecallsOn } from "@touchmark/client/light";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import {
  CORRECTION_REASON_BYTES_MAX,
  INHERITED_MARKS_MAX,
  isResolved,
  type Lot,
  lots,
  recalls,
  sharesLabels,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { measurementField } from "../../fields/production.ts";
import type { Found } from "../../records/names.ts";
import { namedLots, resolveAnyLot } from "../../records/production-names.ts";
import { waitForSpread } from "../../records/recall-spread.ts";
import { WITHDRAWAL_NOTE, withdrawalProposal } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { VERDICTS } from "../certification/certificates.ts";
import { isLotMarked } from "./lot-recalls.ts";
import { describeLot, piecesField } from "./lots.ts";
import { coveredLots, type LotOrBatch, lotLabel, lotOrBatchField, separateShare } from "./stock-changes.ts";

type Reader = Pick<TaskClient, "get">;

function isHeld({ status, isBlocked }: Lot): boolean {
  return !isBlocked && (status === "OPEN" || status === "QUARANTINED");
}

const PART_FIELDS = {
  quantity: measurementField(
    "Quantity",
    "For example 20, taken from the oldest lots. Leave it out for all",
  ).optional(),
  serials: piecesField,
};

const reportField = field
  .file("Report", "It is stored encrypted. Only you can read it until you share it")
  .optional();

/** As many as one operation can name. */
async function unresolvedFailures(client: Reader, id: Id<"lot">) {
  const found: OpenRecall[] = [];
  for await (const it of openRecallsOn(client.get.bind(client), { kind: "lot", id })) {
    if (it.record.cause === "failure" && !isResolved(it.decision)) found.push(it);
  }
  return found.slice(0, INHERITED_MARKS_MAX);
}

async function reworkedFailures(client: Reader, lot: Id<"lot">): Promise<readonly Id<"rcll">[]> {
  const failures = await unresolvedFailures(client, lot);
  return failures
    .filter((it) => it.decision === "rework" && it.record.as !== "laboratory")
    .map((it) => it.id);
}

/** The covered lots that have such failures, or all of them if none has. */
async function preferFailed(
  client: TaskClient,
  named: LotOrBatch,
  failuresOf: (client: Reader, lot: Id<"lot">) => Promise<readonly unknown[]>,
) {
  const held = await coveredLots(client, named, isHeld);
  const failures = await Promise.all(held.map((it) => failuresOf(client, it.id)));
  const failed = held.filter((_, at) => failures[at]?.length);
  return failed.length > 0 ? failed : held;
}

/** A further failure is for goods that have not failed yet. */
async function unmarkedFirst(client: TaskClient, named: LotOrBatch) {
  const held = await coveredLots(client, named, isHeld);
  const isMarked = await Promise.all(held.map((it) => isLotMarked(client, it.id)));
  return [...held.filter((_, at) => !isMarked[at]), ...held.filter((_, at) => isMarked[at])];
}

/** A lot can be in quarantine for other reasons too, so its release stays a separate step. */
async function releaseSuggestions(client: TaskClient, lot: Id<"lot">) {
  const isReady =
    (await client.require(lots, lot)).status === "QUARANTINED" && !(await isLotMarked(client, lot));
  return isReady ? [suggest("production.lot.release", idToText("lot", lot), { isSingleLot: "true" })] : [];
}

/** QU-2: only the owner knows whether related goods have the same defect, so it must learn which get no warning. */
async function confirmFailure(client: TaskClient, ids: readonly Id<"lot">[]): Promise<void> {
  const failed = await client.getMany(lots, ids);
  const me = await client.me();

  const notes = ["The failure stays visible on these goods, and on all that is made from them later."];
  const used = await usedLotLabels(client, ids, failed);
  if (used.length > 0) {
    notes.push(`It also marks what you have split off or already made from ${used.join(", ")}.`);
  }
  notes.push(
    "It does not reach any other lot of the batch, or its products. To warn all of them, recall the affected goods.",
    "It does not reach goods that you passed on unchanged, even if they come back. Fail returned goods separately.",
  );

  const sources = await sourceLabels(client, me, ids, failed);
  if (sources.length > 0) {
    notes.push(
      `The goods came from ${sources.join(", ")}. The other goods and products from there get no warning. If they may have the defect, fail that lot too, by its id. It can be empty.`,
    );
  }

  if (failed.some((it) => it?.reserved)) {
    notes.push("Jobs have reserved some of the lot. You may have to end them, and open new ones.");
  }
  notes.push(WITHDRAWAL_NOTE);

  await client.confirm({ title: `Fail ${await describeLot(client, ...ids)}`, lines: [], notes });
}

/** Names the failed lots from which goods were taken. A share that has just been split off has no products. */
async function usedLotLabels(
  client: TaskClient,
  ids: readonly Id<"lot">[],
  failed: readonly (Lot | undefined)[],
): Promise<string[]> {
  const used: string[] = [];
  for (const [at, lot] of failed.entries()) {
    if (lot && lot.left - lot.reserved < lot.registered) {
      used.push(await lotLabel(client, must(ids[at], "a lot"), lot));
    }
  }
  return used;
}

/** Names the owner's lots from which the failed lots came, unless they fail too. */
async function sourceLabels(
  client: TaskClient,
  owner: Id<"acct">,
  ids: readonly Id<"lot">[],
  failed: readonly (Lot | undefined)[],
): Promise<string[]> {
  const sources = new Set<string>();
  for (const id of failed.flatMap((it) => it?.parents ?? [])) {
    const source = await getIfReadable(client, lots, id);
    if (source && equalBytes(source.owner, owner) && !ids.some((it) => equalBytes(it, id))) {
      sources.add(await lotLabel(client, id, source));
    }
  }
  return [...sources];
}

export const inspectLot = task({
  name: "production.lot.inspect",
  operations: ["lot.inspect", "lot.split"],
  title: "Record an inspection",
  summary: "Record the inspection of a lot that you have received or reworked",
  details:
    "A failure puts the goods in quarantine, and marks them, what you split off their lot, and your products of both. A quantity is first split off its lot, so the earlier products of that lot get no warning. A failure never reaches your supplier's other customers. To fail a lot that is used up, give its id. A pass resolves a failure only after rework. A batch number covers all your lots of it, but a pass covers only the reworked ones if there are any.",
  examples: ["BRG-77 --verdict fail --as mia"],
  input: {
    lot: lotOrBatchField(isHeld).positional(),
    verdict: field.choice("Verdict", "The result of the inspection", ["pass", "fail"]),
    ...PART_FIELDS,
    document: reportField,
  },
  inbox: ["lot.inspect"],
  async execute(client, input, run) {
    const verdict = VERDICTS[input.verdict];
    const reworkedOf = async (lot: Id<"lot">) =>
      verdict === "PASS" ? await reworkedFailures(client, lot) : [];
    const findStock = () =>
      verdict === "PASS" && input.serials === undefined
        ? preferFailed(client, input.lot, reworkedFailures)
        : unmarkedFirst(client, input.lot);
    // QU-3: goods with a decision share their labels with no others.
    const mustSplit = async ({ id, record }: Found<"lot", Lot>) =>
      sharesLabels(record) && (await reworkedOf(id)).length > 0;
    const ids = await separateShare(client, run, input, findStock, mustSplit);

    const { receipt, file } = await submitWithDocument(client, run, input.document, async (digest) => {
      if (verdict === "FAIL") await confirmFailure(client, ids);
      const inspect = async (lot: Id<"lot">) =>
        op("lot.inspect", { lot, verdict, reworked: await reworkedOf(lot), digest });
      return { readers: [], ops: await Promise.all(ids.map(inspect)) };
    });

    const events = receipt.eventsOf("lot.inspected");
    const inspected = events.map((it) => it.lot);
    const failures = events.flatMap((it) => (it.failure ? [it.failure] : []));
    for (const failure of failures) {
      const isSpreading = await waitForSpread(client, failure);
      if (isSpreading) break;
    }
    return { lot: must(inspected[0], "a lot"), lots: inspected, failures, verdict, file };
  },
  async report({ client, result: { lot, lots: ids, verdict } }) {
    const goods = await describeLot(client, ...ids);
    const id = idToText("lot", lot);
    const decide = suggest("production.lot.decide", id);
    const recall = suggest("service.recall.affected", id);

    if ((await client.require(lots, lot)).left === 0) {
      return {
        message: `${goods} failed. It is empty, so only its earlier splits and products get the warning.`,
        next: [recall],
      };
    }
    if (verdict === "FAIL") {
      return { message: `${goods} failed, and went into quarantine.`, next: [decide, recall] };
    }

    const [failure] = await unresolvedFailures(client, lot);
    if (failure === undefined) {
      return { message: `${goods} passed.`, next: await releaseSuggestions(client, lot) };
    }
    return {
      message: `${goods} passed, but the failure ${idToText("rcll", failure.id)} is still unresolved. ${WITHDRAWAL_NOTE}`,
      next: [decide, withdrawalProposal(failure.id)],
    };
  },
  output: (out) => ({
    lot: out.id("Lot", "lot", (it) => it.result.lot),
    lots: out.ids("Lots", "lot", (it) => it.result.lots).only("json"),
    verdict: out.text("Verdict", (it) => it.result.verdict),
    failures: out.ids("Failures", "rcll", (it) => it.result.failures),
    ...fileOutput(out),
  }),
});

async function requireFailures(client: Reader, lot: Id<"lot">): Promise<readonly Id<"rcll">[]> {
  const failures = await unresolvedFailures(client, lot);
  if (failures.length > 0) return failures.map((it) => it.id);
  throw new InputError("the lot has no unresolved failure", "Record its inspection first.", "WRONG_STATUS");
}

const DECISION_TITLES = { "use-as-is": "Use", rework: "Rework", return: "Return", scrap: "Scrap" } as const;

export const decideLot = task({
  name: "production.lot.decide",
  operations: ["lot.decide", "lot.split", "lot.lose"],
  title: "Decide about the failure",
  summary: "Use a failed lot as it is, or rework, return or scrap it",
  details:
    "A batch number covers all your failed lots of it. Receivers and passports see the failure and the decision. Rework keeps the serial numbers, and needs a new inspection. Scrap also writes the goods off. Only a laboratory, or its standards body, resolves that laboratory's failure.",
  examples: ['BRG-77 --decision rework --reason "Remove the burrs" --as mia'],
  input: {
    lot: lotOrBatchField(
      async (it, id, client) => isHeld(it) && (await unresolvedFailures(client, id)).length > 0,
    ).positional(),
    decision: field.choice("Decision", "What happens to the goods", [
      "use-as-is",
      "rework",
      "return",
      "scrap",
    ]),
    reason: field.text("Reason", "It stays in your history", { bytesMax: CORRECTION_REASON_BYTES_MAX }),
    ...PART_FIELDS,
  },
  inbox: ["lot.decide"],
  async execute(client, input, run) {
    const findFailed = async () => {
      const failed = await preferFailed(client, input.lot, unresolvedFailures);
      await requireFailures(client, must(failed[0], "a lot").id);
      return failed;
    };
    const ids = await separateShare(client, run, input, findFailed, (it) => sharesLabels(it.record));
    const decision = input.decision === "use-as-is" ? "useAsIs" : input.decision;

    const decide = async () => {
      const title = `${DECISION_TITLES[input.decision]} ${await describeLot(client, ...ids)}`;
      const notes = [
        "The failure stays visible, with this decision. Your earlier products do not get the decision.",
        WITHDRAWAL_NOTE,
      ];
      await client.confirm({ title, lines: [], notes });
      const decideOne = async (lot: Id<"lot">) =>
        op("lot.decide", {
          lot,
          failures: await requireFailures(client, lot),
          decision,
          reason: input.reason,
        });
      return await Promise.all(ids.map(decideOne));
    };

    const writeOff = async (lot: Id<"lot">) => {
      const { left, positions } = await client.require(lots, lot);
      return op("lot.lose", { lot, quantity: left, positions });
    };
    await run.submit("decide", decide, { isLast: decision !== "scrap" });
    if (decision === "scrap") {
      await run.submit("write off", () => Promise.all(ids.map(writeOff)), { isLast: true });
    }

    return { lot: must(ids[0], "a lot"), lots: ids };
  },
  async report({ client, input: { decision }, result: { lot } }) {
    const id = idToText("lot", lot);
    const recorded = { message: "Recorded the decision." };
    if (decision === "scrap") return { ...recorded, message: "Scrapped the goods." };
    if (decision === "return") {
      return {
        ...recorded,
        message: "Recorded the decision. The goods stay in quarantine until you return them.",
        next: [suggest("shipment.return")],
      };
    }
    if ((await unresolvedFailures(client, lot)).some((it) => it.record.as === "laboratory")) {
      return {
        ...recorded,
        message:
          "Recorded the decision. The failure is unresolved until the laboratory confirms the decision.",
        next: [{ ...suggest("production.lot.resolve", id), by: "the laboratory" }],
      };
    }
    const next =
      decision === "rework" ? [suggest("production.lot.inspect", id)] : await releaseSuggestions(client, lot);
    return { ...recorded, next };
  },
  output: (out) => ({
    lot: out.id("Lot", "lot", (it) => it.result.lot),
    lots: out.ids("Lots", "lot", (it) => it.result.lots).only("json"),
  }),
});

/** The failures whose decisions wait for a laboratory. */
async function requestsOn(client: Reader, lot: Id<"lot">) {
  return (await unresolvedFailures(client, lot)).flatMap(({ id, record, decision }) =>
    record.as === "laboratory" && (decision === "useAsIs" || decision === "rework") ? [id] : [],
  );
}

export const resolveLotFailure = task({
  name: "production.lot.resolve",
  operations: ["lot.resolve"],
  audience: ["verified"],
  title: "Resolve your laboratory's failure",
  summary: "Agree to a failed lot's use or pass its rework, as the laboratory or its standards body",
  details:
    "The lot's owner decides first. The lot is then in your inbox if the owner has appointed you. Otherwise, the owner gives you its id.",
  examples: ["lot1k3v9x2mq --decision use-as-is --as certifier"],
  input: {
    lot: field
      .record(namedLots, {
        hint: "The lot's id",
        where: async (_, { client }, id) => (await requestsOn(client, id)).length > 0,
        find: (text, { client }, fits) => resolveAnyLot(client, text, { where: fits }),
      })
      .positional(),
    decision: field.choice("Decision", "The owner's decision that you confirm", ["use-as-is", "rework"]),
    failure: field
      .record(recalls, { label: "Failure", hint: "The id of its notice, if the lot has several" })
      .optional(),
    document: reportField,
  },
  inbox: ["lot.resolve"],
  async execute(client, { lot, failure, ...input }, run) {
    const decision = input.decision === "use-as-is" ? "useAsIs" : input.decision;
    const { file } = await submitWithDocument(client, run, input.document, async (digest) => {
      const waiting = failure ? [failure] : await requestsOn(client, lot);
      const [only] = waiting;
      if (only === undefined) {
        throw new InputError(
          "no decision waits for a laboratory",
          "Ask the lot's owner to decide first.",
          "WRONG_STATUS",
        );
      }
      if (waiting.length > 1) {
        throw new InputError(
          "the lot has several failures",
          `Name yours: ${waiting.map((it) => idToText("rcll", it)).join(", ")}.`,
        );
      }
      return { readers: [], ops: op("lot.resolve", { lot, failure: only, decision, digest }) };
    });
    return { file };
  },
  report: "Resolved the failure for this lot.",
  output: (out) => fileOutput(out),
});
