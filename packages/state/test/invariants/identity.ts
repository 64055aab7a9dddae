import { bytesToKey } from "@touchmark/core";
import { machines, participants, type Registry } from "@touchmark/engine";
import {
  identityViolations as chainViolations,
  isRegisteredTo,
  labelled,
  type Reader,
  readAll,
  viewOf,
} from "@touchmark/engine/testing";
import { registry as ledger } from "../../src/ledger/ledger.ts";
import { machineSerials, openJobCounts } from "../../src/records/machines.ts";

/** The engine's identity invariants, and I-10 for the machines. */
export function identityViolations(reader: Reader, registry: Registry = ledger): readonly string[] {
  return [...chainViolations(reader, registry), ...machineViolations(reader)];
}

function machineViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const serialCounts = new Map<string, number>();
  const serials = [...readAll(reader, machineSerials)].flatMap(([{ model, serial }, id]) => {
    serialCounts.set(bytesToKey(id), (serialCounts.get(bytesToKey(id)) ?? 0) + 1);
    const machine = view.get(machines, id);
    const matches = machine?.model === model && machine.serial === serial;
    return labelled("machine", id, [!matches && "does not match its serial index entry"]);
  });
  const rest = [...readAll(reader, machines)].flatMap(([id, it]) => {
    return labelled("machine", id, [
      !isRegisteredTo({ view }, it.key, "machine", id) && "key is not registered to it",
      view.get(participants, it.owner) === undefined && "owner does not exist",
      view.get(participants, it.owner)?.status === "CLOSED" && it.status !== "RETIRED" && "owner is closed",
      it.parent !== undefined && view.get(machines, it.parent) === undefined && "parent does not exist",
      it.status === "RETIRED" &&
        (view.get(openJobCounts, id) !== undefined || it.offer !== undefined) &&
        "is retired but has a job or an offer",
      serialCounts.get(bytesToKey(id)) !== 1 && "is not in the serial index exactly once",
    ]);
  });
  return [...serials, ...rest];
}
