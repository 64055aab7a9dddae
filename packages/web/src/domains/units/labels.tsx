/** How machines, jobs, inspections and seals appear. */

import { formatMeasurement, parseMeasurement, shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type Job, type Machine, type PublicUnit, publicMachines } from "@touchmark/state";
import type { Found } from "@touchmark/tasks/internal";
import { jobState, machineState } from "@touchmark/tasks/internal/production";
import { sealState } from "@touchmark/tasks/internal/units";
import { valueOfLoad } from "../../network/use-load.ts";
import { useCached } from "../../records/cache.ts";
import { Money } from "../../records/money.tsx";
import { PassportAnchor } from "../../records/passport-link.tsx";
import { WarningBadges } from "../../records/warnings.tsx";
import { statusBadge } from "../../ui/badge.tsx";
import { LoadingText } from "../../ui/states.tsx";

export const JobBadge = statusBadge(jobState.badges);

export const MachineBadge = statusBadge(machineState.badges);

export const QualityBadge = statusBadge<PublicUnit["quality"]>({
  NONE: ["Not inspected", "neutral"],
  PASS: ["Passed", "success"],
  FAIL: ["Failed", "danger"],
  CONCESSION: ["Deviation accepted", "warning"],
});

export const SealBadge = statusBadge(sealState.badges);

export function JobMachine({ job: { machine } }: { readonly job: Job }) {
  return machine === undefined ? <>None: declared by the maker</> : <MachineName id={machine} />;
}

function MachineName({ id }: { readonly id: Id<"mach"> }) {
  const machine = useCached(`machine ${idToText("mach", id)}`, (client) => client.get(publicMachines, id));
  if (machine.status === "loading") return <LoadingText />;
  return <bdi>{valueOfLoad(machine)?.serial ?? shortId("mach", id)}</bdi>;
}

export function machineOption({ id, record }: Found<"mach", Machine>) {
  return { value: idToText("mach", id), label: `${record.serial} (${record.model})` };
}

export function PassportLink({ unit, serial }: { readonly unit: Id<"unit">; readonly serial: string }) {
  return (
    <span>
      <PassportAnchor of={idToText("unit", unit)} aria-label={`Passport of ${serial}`}>
        <bdi>{serial}</bdi>
      </PassportAnchor>
      <WarningBadges of={idToText("unit", unit)} />
    </span>
  );
}

/** The unit in which people write values near this one, such as "mm" for a length stored in micrometres. */
export function familiarUnit(value: number, unit: string): string {
  try {
    return parseMeasurement(formatMeasurement(value, unit)).unit;
  } catch {
    // A designer can name any unit, also one that cannot be typed.
    return unit;
  }
}

export function OfferPrice({ price }: { readonly price: { amount: number; currency: string } | undefined }) {
  return price === undefined ? <>Free</> : <Money {...price} />;
}
