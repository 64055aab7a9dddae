import type { PassportEvent, Product } from "@touchmark/client/light";
import { formatDate, quantityText } from "@touchmark/client/text";
import { isEventName, type ThreadEventName } from "@touchmark/state";
import { Lock } from "lucide-preact";
import type { Tone } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { countOf, humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";

const TITLES: Readonly<Record<string, string>> = {
  "unit.made": "Made",
  "job.inspected": "Inspected",
  "unit.reworked": "Reworked",
  "unit.conceded": "Defect accepted",
  "unit.certified": "Certificate issued",
  "unit.paid": "Royalties paid",
  "unit.offered": "Handover offered",
  "unit.accepted": "Handed over",
  "unit.rescinded": "Handover cancelled",
  "unit.offerLapsed": "Handover expired",
  "unit.pledged": "Pledged as collateral",
  "unit.released": "Pledge released",
  "unit.contractStarted": "Service contract started",
  "unit.contractEnded": "Service contract ended",
  "unit.installed": "Installed in an assembly",
  "unit.removed": "Removed from an assembly",
  "unit.partInstalled": "Part installed",
  "unit.partRemoved": "Part removed",
  "unit.conditionReported": "Conditions recorded",
  "unit.fingerprinted": "Fingerprint recorded",
  "unit.gtinAssigned": "GTIN assigned",
  "unit.gtinRemoved": "GTIN removed",
  "unit.noted": "Note added",
  "meter.bound": "Meter device bound",
  "meter.certified": "Totals certified",
  "service.authorised": "Service authorisation changed",
  "service.recorded": "Serviced",
  "service.damageReported": "Damage reported",
  "service.inspectionRequired": "Inspection required",
  "unit.scrapped": "Scrapped",
  "unit.retired": "Retired",
  "unit.remanufactured": "Remanufactured",
  "unit.recycled": "Recycled",
  "core.depositHeld": "Core deposit paid",
  "core.returned": "Returned as a core",
  "warranty.started": "Warranty started",
  "warranty.claimed": "Warranty claim made",
  "warranty.answered": "Warranty claim answered",
  "warranty.disputed": "Warranty claim disputed",
  "warranty.reassigned": "Warranty claim passed to the backup arbiter",
  "warranty.claimEnded": "Warranty claim closed",
  "unit.recalled": "Recalled",
  "unit.recallAcknowledged": "Recall acknowledged",
  "unit.remedyOffered": "Remedy offered",
  "unit.refundRequested": "Refund requested",
  "unit.refundLapsed": "Offer of a refund expired",
  "unit.recallRefunded": "Refund paid",
  "unit.remedied": "Remedy accepted",
  "unit.codeRegistered": "Scratch-off code issued",
  "unit.codeUsed": "Scratch-off code used",
  "unit.marketAssigned": "Market assigned",
  "seal.bound": "Seal attached",
  "seal.proven": "Chip answered a challenge",
  "seal.tampered": "Seal found opened",
  "seal.suspected": "Seal suspected of being a clone",
} satisfies Partial<Record<ThreadEventName, string>>;

const ALARMS = ["seal.tampered", "seal.suspected", "unit.recalled", "unit.scrapped"] as const;

function describe({ kind, fields = {} }: PassportEvent): readonly [string, Tone] {
  const { flag, verdict } = fields;
  if (flag !== undefined) {
    return flag === "none" ? ["No longer reported missing", "info"] : [`Reported ${flag}`, "danger"];
  }
  if (isEventName(kind, "unit.refurbished")) return [humanize(fields.work ?? kind), "info"];
  if (fields.work === "process") return [`Process step: ${fields.summary}`, "info"];
  const title = TITLES[kind] ?? humanize(kind);
  if (verdict === "FAIL") return [`${title}: failed`, "danger"];
  return [verdict === "PASS" ? `${title}: passed` : title, isEventName(kind, ...ALARMS) ? "danger" : "info"];
}

function detailOf({ kind, fields = {} }: PassportEvent): string | undefined {
  const { maker, inspector, by = maker ?? inspector, from, to, slot, how, measured, min, max } = fields;
  const { totals, certifier = fields.organisation } = fields;
  if (totals !== undefined) return `By ${certifier}${totals && `, at ${totals}`}`;
  if (fields.gtin !== undefined) return `${fields.gtin}, serial number ${fields.serial}`;
  if (isEventName(kind, "service.inspectionRequired")) return fields.reason;
  if (isEventName(kind, "warranty.started")) return `Owed by ${fields.warrantor}`;
  if (isEventName(kind, "unit.accepted")) return `From ${from} to ${to}`;
  if (measured !== undefined) {
    return `${humanize(measured)} ${[min, max].map((it) => quantityText(Number(it), fields.in ?? "")).join(" to ")}`;
  }
  if (by !== undefined) return `By ${by}`;
  return slot === undefined ? how && humanize(how) : `In the slot "${slot}"`;
}

export function Timeline({
  events,
  batch,
}: {
  readonly events: readonly PassportEvent[];
  readonly batch?: Product["batch"];
}) {
  const withheld = events.filter((it) => it.fields === undefined).length;
  return (
    <Card title="Timeline">
      <ol class="trail small">
        {batch && (
          <li class="tone-info">
            <strong>
              Made in batch <bdi>{batch.number}</bdi>
            </strong>
            <p class="muted">{formatDate(batch.madeOn)}</p>
          </li>
        )}
        {events.map((event) => {
          const isConversion = batch !== undefined && isEventName(event.kind, "unit.made");
          const [title, tone] = isConversion ? ["Became a unit", "info"] : describe(event);
          const detail = !isConversion && event.fields && detailOf(event);
          return (
            <li class={`tone-${tone}`}>
              <strong>{title}</strong>{" "}
              {event.fields === undefined && (
                <Lock class="muted" size={12} role="img" aria-label="Details withheld" />
              )}
              <p class="muted">
                <Time value={event.time} />
                {detail && (
                  <>
                    {" "}
                    · <bdi>{detail}</bdi>
                  </>
                )}
              </p>
            </li>
          );
        })}
      </ol>
      {withheld > 0 && (
        <p class="muted small">
          <Lock size={12} /> The details of {countOf(withheld, "event")}, such as owners and prices, are
          private and withheld. The kind and time of each event are verified.
        </p>
      )}
    </Card>
  );
}
