/** AR-2: the draw of a case's arbiter, and its rejection by the other side. */

import { InputError, op } from "@touchmark/client";
import { formatTimestamp } from "@touchmark/client/text";
import { equalBytes, type Id, type IdKind } from "@touchmark/core";
import {
  type ArbiterDraw,
  type ArbitrationCase,
  arbiterDraws,
  coreDeposits,
  fileRequests,
  warrantyClaims,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { lookUpId } from "../../fields/records.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import { participantName, resolve } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { FieldContext } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";

const CASE_HINT = "The contested design, or the id of the file request, core deposit or warranty claim";

async function resolveCase(context: FieldContext, text: string): Promise<ArbitrationCase> {
  const { client } = context;
  const find = <Kind extends IdKind>(kind: Kind, found: () => Promise<{ readonly id: Id<Kind> }>) =>
    lookUpId(context, kind, text, async () => (await found()).id);
  if (text.startsWith("freq1")) {
    return { kind: "challenge", id: await find("freq", () => resolve(client, fileRequests, text)) };
  }
  if (text.startsWith("core1")) {
    return { kind: "core", id: await find("core", () => resolve(client, coreDeposits, text)) };
  }
  if (text.startsWith("wclm1")) {
    return { kind: "warranty", id: await find("wclm", () => resolve(client, warrantyClaims, text)) };
  }
  const contested = () =>
    resolveVersion(client, text, { where: (it) => it.status === "CONTESTED", that: "that is contested" });
  return { kind: "contest", id: await find("vers", contested) };
}

export const caseField = field
  .parsed<ArbitrationCase>("Case", CASE_HINT, { parse: (text, context) => resolveCase(context, text) })
  .positional();

/**
 * Reads the draw of a case's arbiter. Undefined if the case is not waiting for one, or if the caller may not see the
 * draw.
 */
export function readDraw(client: TaskClient, key: ArbitrationCase): Promise<ArbiterDraw | undefined> {
  return getIfReadable(client, arbiterDraws, key);
}

export async function requireDraw(client: TaskClient, key: ArbitrationCase): Promise<ArbiterDraw> {
  const draw = await readDraw(client, key);
  if (draw !== undefined) return draw;
  throw new InputError(
    "no arbiter is being drawn for this case, or you are not one of its sides",
    "Once an arbiter is appointed, the design, deposit or claim shows its name.",
    "NOT_FOUND",
  );
}

export async function describeDraw(client: TaskClient, draw: ArbiterDraw): Promise<string> {
  const { candidate, respondent, isRejected } = draw;
  const time = formatTimestamp(draw.until);
  if (candidate === undefined) return `An arbiter is drawn at ${time}.`;
  const [name, side] = await Promise.all([candidate, respondent].map((it) => participantName(client, it)));
  return isRejected
    ? `${side} rejected ${name}. Another arbiter is drawn at ${time}.`
    : `${name} was drawn, and becomes the arbiter at ${time} unless ${side} rejects the draw.`;
}

export const rejectArbiter = task({
  name: "governance.arbiter.reject",
  operations: ["arbiter.reject"],
  title: "Reject the arbiter",
  summary: "Reject the arbiter that was drawn for a case against you",
  details: "You can reject one draw.",
  examples: ['"Wheel hub" --as ada'],
  input: { case: caseField },
  inbox: ["arbiter.reject"],
  execute: (client, { case: key }, run) =>
    run.submitOnly(async () => {
      const draw = await requireDraw(client, key);
      const { candidate, respondent, isRejected } = draw;
      if (candidate === undefined || isRejected || !equalBytes(respondent, await client.me())) {
        throw new InputError(
          "there is no draw that you can reject",
          await describeDraw(client, draw),
          "WRONG_STATUS",
        );
      }
      const notes = ["Another arbiter is drawn, and you cannot reject that one."];
      await client.confirm({
        title: `Reject ${await participantName(client, candidate)} as arbiter`,
        lines: [],
        notes,
      });
      return op("arbiter.reject", { case: key });
    }),
  report: "Rejected the arbiter. Another is drawn when the rejection period ends.",
});
