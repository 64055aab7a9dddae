/** The ledger's numbers, as people read them. */

import { entityOfId, type Units, unitsOf } from "@touchmark/client/text";
import { propertiesOf, toId } from "@touchmark/core";
import { designVersions, jobs, unitOfVersion } from "@touchmark/state";
import { namedUnits } from "../records/production-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { readRecordDetails } from "../views/record-details.ts";

/** The currency and the unit of the numbers that refer to a record. For a unit, `code` names a characteristic. */
export async function readUnitsOf(client: TaskClient, idText: string, code?: string): Promise<Units> {
  const named = entityOfId(idText);
  if (named?.kind === "unit") {
    const { version } = await client.require(namedUnits, toId("unit", named.id));
    const { characteristics } = await client.require(designVersions, version);
    return { unit: characteristics.find((it) => it.code === code)?.unit };
  }
  if (named?.kind === "job") {
    const { version } = await client.require(jobs, toId("job", named.id));
    return { unit: unitOfVersion(await client.require(designVersions, version)) };
  }
  if (named?.kind === "vers") {
    const version = await client.require(designVersions, toId("vers", named.id));
    return { currency: version.currency, unit: unitOfVersion(version) };
  }
  const record = await readRecordDetails(client, idText);
  return record?.shape.kind === "tuple" ? unitsOf(record.shape.fields, propertiesOf(record.json), {}) : {};
}
