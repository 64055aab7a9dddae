/** State invariants of usage records and service records (MT-5, MT-7, MT-10). */
import { bytesToHex, type Id, must } from "@touchmark/core";
import { isSameId, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  faultsOf,
  METERS,
  meterStateOf,
  meterUsageOf,
  servicePlanOf,
  servicePlans,
  services,
  type UnitFault,
  unitUsage,
  usageChainOf,
} from "../../src/records/meters.ts";
import { installedParts, units } from "../../src/records/units.ts";

export function meterViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  return [...readAll(reader, unitUsage)].flatMap(([id]) =>
    [...usageViolations(view, id)].map((it) => `unit ${bytesToHex(id)}: ${it}`),
  );
}

function* usageViolations(view: StateView, id: Id<"unit">): Iterable<string> {
  const { parent, version } = must(view.get(units, id), "the unit of a usage record");
  const chain = usageChainOf(view, id);
  const [record] = chain;
  for (const meter of METERS) {
    const { total, unmetered } = meterStateOf(chain, meter);
    if (total < 0 || unmetered < 0) yield `${meter} is negative`;
    if (meterUsageOf(record, meter).servicedAt > total) yield `was serviced at more ${meter} than it has`;
  }
  if (record.installedAt !== undefined && parent === undefined)
    yield "has an installation time but no parent";
  if (record.device !== undefined && view.get(servicePlans, version) === undefined)
    yield "has a device but no plan";
  if (record.lastService !== undefined && !isSameId(view.get(services, record.lastService)?.unit, id))
    yield "its last service record is for another unit";
  const inParts = installedParts(view, id).flatMap((it) => faultsOfUnit(view, it.unit));
  for (const fault of faultsOf([{ ...record, inspection: undefined }, ...chain.slice(1)], undefined))
    if (!inParts.includes(fault)) yield `the summary says ${fault}, but no part has that fault`;
}

function faultsOfUnit(view: StateView, id: Id<"unit">): readonly UnitFault[] {
  return faultsOf(usageChainOf(view, id), servicePlanOf(view, id));
}
