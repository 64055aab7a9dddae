/** Programmes, which certify a supplier's production of one material, and their audits. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { type Measurement, quantityIn, shortId, storageUnitOf } from "@touchmark/client/text";
import { addNanos, type Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import { audits, type Programme, programmes, standards } from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { findRelated } from "../records/related.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { accreditedStandard } from "./standards.ts";

export interface ProgrammeApplication {
  readonly standard: Id<"stnd">;
  readonly material: string;
  /** The total quantity that may be registered. Its unit becomes the unit of the programme's lots. */
  readonly capacity: Measurement;
  readonly validFor: Duration;
}

export async function applyForProgramme(
  client: WorkflowClient,
  input: ProgrammeApplication,
): Promise<{ readonly programme: Id<"prog"> }> {
  const receipt = await client.submit("programme.apply", input, async () => {
    const unit = storageUnitOf(input.capacity.unit || "pcs");
    const capacity = quantityIn(input.capacity, unit);
    const from = (await client.light.readHead()).header.time;
    const period = { from, to: addNanos(from, input.validFor) };
    return op("programme.apply", {
      standard: input.standard,
      class: input.material,
      unit,
      capacity,
      ...period,
    });
  });
  return { programme: receipt.id("prog", "programme.applied", "programme") };
}

async function requireProgramme(
  client: WorkflowClient,
  id: Id<"prog">,
  ...statuses: readonly Programme["status"][]
): Promise<Programme & { readonly body: Id<"acct"> }> {
  const programme = await client.require(programmes, id);
  const name = shortId("prog", id);
  requireStatus(`programme ${name}`, programme.status, statuses, `Run \`touchmark programme show ${name}\`.`);
  return { ...programme, body: (await client.require(standards, programme.standard)).body };
}

export interface AuditInput {
  readonly programme: Id<"prog">;
  readonly verdict: "PASS" | "FAIL";
  /** The audit report. The producer, the standards body and the programme's certifier can read it. */
  readonly document?: FileInput | undefined;
  /** Further readers of the report, such as the certifier that will decide an application. */
  readonly readers?: readonly Id<"acct">[] | undefined;
}

export async function recordAudit(
  client: WorkflowClient,
  input: AuditInput,
): Promise<DocumentResult & { readonly audit: Id<"audt"> }> {
  const { programme, verdict, readers = [] } = input;
  const { receipt, file } = await submitWithDocument(client, "audit.record", input, async (digest) => {
    const record = await requireProgramme(client, programme, "APPLIED", "ACTIVE", "SUSPENDED");
    await accreditedStandard(client, ["auditor"], record.standard);
    return {
      readers: [record.producer, record.body, record.certifier, ...readers],
      ops: op("audit.record", { programme, verdict, digest }),
    };
  });
  return { audit: receipt.id("audt", "audit.recorded", "audit"), file };
}

/** The newest passed audit since the programme's last decision and last failed audit. */
async function usableAudit(client: WorkflowClient, id: Id<"prog">, { decidedAt, failedAt }: Programme) {
  const passed = await findRelated(
    client,
    audits,
    idToText("prog", id),
    (it) =>
      equalBytes(it.programme, id) &&
      it.verdict === "PASS" &&
      it.at > (decidedAt ?? 0n) &&
      it.at > (failedAt ?? 0n),
  );
  const [newest] = passed.toSorted((a, b) => Number(b.record.at - a.record.at));
  if (newest !== undefined) return newest.id;
  throw new InputError(
    `programme ${shortId("prog", id)} has no new passed audit`,
    `An accredited auditor can run \`touchmark audit record ${shortId("prog", id)} --verdict pass\`.`,
    "AUDIT_MISSING",
  );
}

export interface ProgrammeDecision {
  readonly programme: Id<"prog">;
  /** The default is the newest passed audit. */
  readonly audit?: Id<"audt"> | undefined;
}

export async function certifyProgramme(client: WorkflowClient, input: ProgrammeDecision): Promise<void> {
  const { programme } = input;
  await client.submit("programme.certify", input, async () => {
    const record = await requireProgramme(client, programme, "APPLIED");
    await accreditedStandard(client, ["certifier"], record.standard);
    const audit = input.audit ?? (await usableAudit(client, programme, record));
    return op("programme.certify", { programme, audit });
  });
}

/** Changes a programme's capacity. An increase needs a new passed audit. */
export async function amendProgramme(
  client: WorkflowClient,
  input: ProgrammeDecision & { readonly capacity: Measurement },
): Promise<void> {
  const { programme } = input;
  await client.submit("programme.amend", input, async () => {
    const record = await requireProgramme(client, programme, "ACTIVE", "SUSPENDED");
    await requireActingAs(client, [record.certifier, record.body], "amend this programme");
    const capacity = quantityIn(input.capacity, record.unit);
    const isIncrease = capacity > record.capacity;
    const audit = isIncrease ? (input.audit ?? (await usableAudit(client, programme, record))) : undefined;
    return op("programme.amend", { programme, capacity, audit });
  });
}

/** Suspends or revokes a programme. `document` gives the reason to the parties. */
export async function sanctionProgramme(
  client: WorkflowClient,
  input: {
    readonly programme: Id<"prog">;
    readonly action: "suspend" | "revoke";
    readonly document: FileInput;
  },
): Promise<DocumentResult> {
  const { programme, action } = input;
  const { file } = await submitWithDocument(client, "programme.sanction", input, async (reason) => {
    const { producer, certifier, body } = await requireProgramme(client, programme, "ACTIVE", "SUSPENDED");
    await requireActingAs(client, [certifier, body], `${action} this programme`);
    return { readers: [producer, certifier, body], ops: op(`programme.${action}`, { programme, reason }) };
  });
  return { file };
}

export async function reinstateProgramme(
  client: WorkflowClient,
  input: { readonly programme: Id<"prog"> },
): Promise<void> {
  await client.submit("programme.reinstate", input, async () => {
    await requireProgramme(client, input.programme, "SUSPENDED");
    return op("programme.reinstate", input);
  });
}
