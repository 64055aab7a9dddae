/** Confirms company prefixes, and gives units and lots their GTINs. */

import { InputError, op } from "@touchmark/client";
import { findCompanyPrefix, lotGtin, unitGtin } from "@touchmark/client/light";
import { parseGtin, requireGs1Text, requirePrefixFormat, shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import { companyPrefixes, gtinAuthorizations, JOB_UNITS_MAX, publicUnits } from "@touchmark/state";
import { requireActingAs, requireOwnRole } from "../records/checks.ts";
import { participantName } from "../records/names.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { WorkflowClient } from "../runtime/client.ts";

export interface CompanyPrefixInput {
  readonly prefix: string;
  readonly holder: Id<"acct">;
  /** Earlier holders whose assignments stay valid. */
  readonly predecessors?: readonly Id<"acct">[] | undefined;
}

export async function confirmCompanyPrefix(client: WorkflowClient, input: CompanyPrefixInput): Promise<void> {
  const { prefix, holder, predecessors = [] } = input;
  requirePrefixFormat(prefix);
  await client.submit("gtin.confirmPrefix", input, async () => {
    await requireOwnRole(client, "registrar");
    await confirmInvalidation(client, `Confirm the company prefix ${prefix}`, prefix, [
      holder,
      ...predecessors,
    ]);
    return op("gtin.confirmPrefix", { prefix, holder, predecessors });
  });
}

export async function revokeCompanyPrefix(
  client: WorkflowClient,
  { prefix }: { readonly prefix: string },
): Promise<void> {
  requirePrefixFormat(prefix);
  await client.submit("gtin.revokePrefix", { prefix }, async () => {
    await requireOwnRole(client, "registrar");
    if ((await client.get(companyPrefixes, prefix)) === undefined)
      throw new InputError(`the company prefix ${prefix} is not confirmed`, "Check its digits.", "NOT_FOUND");
    await confirmInvalidation(client, `Revoke the company prefix ${prefix}`, prefix, []);
    return op("gtin.revokePrefix", { prefix });
  });
}

/** Asks before a change makes printed labels stop resolving. */
async function confirmInvalidation(
  client: WorkflowClient,
  title: string,
  prefix: string,
  kept: readonly Id<"acct">[],
): Promise<void> {
  const current = await client.get(companyPrefixes, prefix);
  const brands = current === undefined ? [] : [current.holder, ...current.predecessors];
  const dropped = brands.filter((brand) => !kept.some((it) => equalBytes(it, brand)));
  if (dropped.length === 0) return;
  const names = await Promise.all(dropped.map((it) => participantName(client, it)));
  await client.confirm({
    title,
    lines: [{ label: "Invalidates the GTINs of", value: names.join(", ") }],
    notes: ["Labels with those GTINs will stop resolving."],
  });
}

async function brandOf(client: WorkflowClient, gtin: string): Promise<Id<"acct">> {
  const found = await findCompanyPrefix(client, gtin);
  if (found !== undefined) return found.holder;
  throw new InputError(
    `GTIN ${gtin} is not under a confirmed company prefix`,
    "A registrar can confirm one: touchmark unit gtin confirm-prefix PREFIX PARTICIPANT",
    "PREFIX_UNCONFIRMED",
  );
}

async function requireRightToAssign(client: WorkflowClient, gtin: string): Promise<void> {
  const [brand, manufacturer] = [await brandOf(client, gtin), await client.me()];
  if (equalBytes(brand, manufacturer)) return;
  if ((await client.get(gtinAuthorizations, { brand, gtin, manufacturer })) !== undefined) return;
  const [brandName, name] = await Promise.all([brand, manufacturer].map((it) => participantName(client, it)));
  throw new InputError(
    `GTIN ${gtin} belongs to ${brandName}`,
    `${brandName} can let you use it: touchmark unit gtin authorize ${gtin} ${name}`,
    "GTIN_NOT_AUTHORIZED",
  );
}

export interface GtinAuthorizationInput {
  readonly gtin: string;
  readonly manufacturer: Id<"acct">;
}

export async function authorizeGtin(client: WorkflowClient, input: GtinAuthorizationInput): Promise<void> {
  const fields = { ...input, gtin: parseGtin(input.gtin) };
  await client.submit("gtin.authorize", fields, async () => {
    await requireActingAs(client, [await brandOf(client, fields.gtin)], "authorise the use of this GTIN");
    return op("gtin.authorize", fields);
  });
}

export async function deauthorizeGtin(client: WorkflowClient, input: GtinAuthorizationInput): Promise<void> {
  const fields = { ...input, gtin: parseGtin(input.gtin) };
  await client.submit("gtin.deauthorize", fields, async () => {
    if ((await client.get(gtinAuthorizations, { brand: await client.me(), ...fields })) !== undefined)
      return op("gtin.deauthorize", fields);
    const name = await participantName(client, fields.manufacturer);
    throw new InputError(`you have not authorised ${name} to use GTIN ${fields.gtin}`, "", "NOT_FOUND");
  });
}

export interface UnitGtinsInput {
  readonly gtin: string;
  /** `serial` defaults to the serial number that the maker gave the unit. */
  readonly units: readonly { readonly unit: Id<"unit">; readonly serial?: string | undefined }[];
}

interface UnitSerial {
  readonly unit: Id<"unit">;
  readonly serial: string;
}

/** Units that already have this GTIN are skipped, so the call can be repeated as a job makes more units. */
export async function assignUnitGtins(
  client: WorkflowClient,
  input: UnitGtinsInput,
): Promise<{ readonly gtin: string; readonly units: readonly UnitSerial[] }> {
  const gtin = parseGtin(input.gtin);
  return await client.run("gtin.assignUnits", input, async (run) => {
    await requireRightToAssign(client, gtin);
    const distinct = new Map(input.units.map((it) => [bytesToKey(it.unit), it]));
    const planned: (UnitSerial & { readonly isAssigned: boolean })[] = [];
    for (const { unit, serial } of distinct.values())
      planned.push(await planUnit(client, gtin, unit, serial));
    const missing = planned.filter((it) => !it.isAssigned).map(({ unit, serial }) => ({ unit, serial }));
    for (const units of batchesOf(missing, JOB_UNITS_MAX))
      await run.submit(`assign ${units.map((it) => it.serial).join(" ")}`, () =>
        op("gtin.assignUnits", { gtin, units }),
      );
    return { gtin, units: planned.map(({ unit, serial }) => ({ unit, serial })) };
  });
}

async function planUnit(client: WorkflowClient, gtin: string, unit: Id<"unit">, chosen: string | undefined) {
  const current = await unitGtin(client, unit);
  if (current?.gtin === gtin && current.serial === (chosen ?? current.serial))
    return { unit, serial: current.serial, isAssigned: true };
  if (current !== undefined)
    throw alreadyAssigned("unassign", shortId("unit", unit), current.gtin, current.serial);
  const serial = chosen ?? (await client.get(publicUnits, unit))?.serial;
  if (serial === undefined)
    throw new InputError(`unit ${shortId("unit", unit)} does not exist`, "Check the id.", "NOT_FOUND");
  requireGs1Text("serial number", serial, "--serial");
  return { unit, serial, isAssigned: false };
}

function alreadyAssigned(command: string, id: string, gtin: string, number: string): InputError {
  return new InputError(
    `${id} already has the GTIN ${gtin}/${number}`,
    `If that is wrong, its brand can remove it: touchmark unit gtin ${command} ${id}`,
    "GTIN_ALREADY_ASSIGNED",
  );
}

export async function assignLotGtin(
  client: WorkflowClient,
  input: { readonly lot: Id<"lot">; readonly gtin: string; readonly batch: string },
): Promise<void> {
  const fields = { ...input, gtin: parseGtin(input.gtin) };
  requireGs1Text("batch number", input.batch, "--batch");
  await client.submit("gtin.assignLot", fields, async () => {
    await requireRightToAssign(client, fields.gtin);
    const current = await lotGtin(client, input.lot);
    if (current !== undefined)
      throw alreadyAssigned("unassign-lot", shortId("lot", input.lot), current.gtin, current.batch);
    return op("gtin.assignLot", fields);
  });
}

async function requireOwnGtin(client: WorkflowClient, id: string, gtin: string | undefined): Promise<void> {
  if (gtin === undefined) throw new InputError(`${id} has no GTIN`, "Check the id.", "NOT_FOUND");
  await requireActingAs(client, [await brandOf(client, gtin)], "remove this GTIN");
}

export async function unassignUnitGtin(
  client: WorkflowClient,
  { unit }: { readonly unit: Id<"unit"> },
): Promise<void> {
  await client.submit("gtin.unassignUnit", { unit }, async () => {
    await requireOwnGtin(client, shortId("unit", unit), (await unitGtin(client, unit))?.gtin);
    return op("gtin.unassignUnit", { unit });
  });
}

export async function unassignLotGtin(
  client: WorkflowClient,
  { lot }: { readonly lot: Id<"lot"> },
): Promise<void> {
  await client.submit("gtin.unassignLot", { lot }, async () => {
    await requireOwnGtin(client, shortId("lot", lot), (await lotGtin(client, lot))?.gtin);
    return op("gtin.unassignLot", { lot });
  });
}
