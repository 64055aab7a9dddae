/** AR-2: the draw of a case's arbiter, and its rejection by the other side. */

import { InputError, op } from "@touchmark/client";
import { timeToText } from "@touchmark/client/text";
import { equalBytes } from "@touchmark/core";
import {
  type ArbiterDraw,
  type ArbitrationCase,
  arbiterDraws,
  coreDeposits,
  fileRequests,
  warrantyClaims,
} from "@touchmark/state";
import { resolveVersion } from "../records/design-lookup.ts";
import { participantName, resolve } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

/** Finds a case by the id of a file request, a core deposit or a warranty claim, or by a contested design. */
export async function resolveCase(client: WorkflowClient, text: string): Promise<ArbitrationCase> {
  if (text.startsWith("freq1"))
    return { kind: "challenge", id: (await resolve(client, fileRequests, text)).id };
  if (text.startsWith("core1")) return { kind: "core", id: (await resolve(client, coreDeposits, text)).id };
  if (text.startsWith("wclm1"))
    return { kind: "warranty", id: (await resolve(client, warrantyClaims, text)).id };
  const { id } = await resolveVersion(client, text, {
    where: (it) => it.status === "CONTESTED",
    that: "that is contested",
  });
  return { kind: "contest", id };
}

/** Undefined if the case is not waiting for an arbiter, or if the caller may not see its draw. */
export function readDraw(client: WorkflowClient, key: ArbitrationCase): Promise<ArbiterDraw | undefined> {
  return getIfReadable(client, arbiterDraws, key);
}

export async function requireDraw(client: WorkflowClient, key: ArbitrationCase): Promise<ArbiterDraw> {
  const draw = await readDraw(client, key);
  if (draw !== undefined) return draw;
  throw new InputError(
    "no arbiter is being drawn for this case, or you are not one of its sides",
    "Once an arbiter is appointed, the `show` command of the design, deposit or claim names it.",
    "NOT_FOUND",
  );
}

export async function describeDraw(client: WorkflowClient, draw: ArbiterDraw): Promise<string> {
  const { candidate, respondent, isRejected } = draw;
  const time = timeToText(draw.until);
  if (candidate === undefined) return `An arbiter is drawn at ${time}.`;
  const [name, side] = await Promise.all([candidate, respondent].map((it) => participantName(client, it)));
  return isRejected
    ? `${side} rejected ${name}. Another arbiter is drawn at ${time}.`
    : `${name} was drawn, and becomes the arbiter at ${time} unless ${side} rejects the draw.`;
}

export async function rejectArbiter(client: WorkflowClient, key: ArbitrationCase): Promise<void> {
  await client.submit("arbiter.reject", key, async () => {
    const draw = await requireDraw(client, key);
    const { candidate, respondent, isRejected } = draw;
    if (candidate === undefined || isRejected || !equalBytes(respondent, await client.me()))
      throw new InputError(
        "there is no draw that you can reject",
        await describeDraw(client, draw),
        "WRONG_STATUS",
      );
    const notes = ["Another arbiter is drawn, and you cannot reject that one."];
    await client.confirm({
      title: `Reject ${await participantName(client, candidate)} as arbiter`,
      lines: [],
      notes,
    });
    return op("arbiter.reject", { case: key });
  });
}
