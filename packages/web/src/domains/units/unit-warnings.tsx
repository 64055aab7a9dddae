/** The warnings of a unit in the workspace, and the remedies that its owner can accept. */

import {
  type Authenticity,
  isUnrepaired,
  type UnitRecall,
  verifyAuthenticity,
} from "@touchmark/client/light";
import { type Id, idToText } from "@touchmark/core";
import type { Unit } from "@touchmark/state";
import { useClient } from "../../account/account.ts";
import { useLoad } from "../../network/use-load.ts";
import { Notice } from "../../ui/notice.tsx";
import { ShowMore } from "../../ui/tables/paged.tsx";
import { RemedyStep } from "./remedy-step.tsx";

const RECALLS_SHOWN = 3;

/** The check reads many proofs, so it runs again only when the unit has a new event. */
export function useAuthenticity(unit: Id<"unit">, seq: number) {
  const { light } = useClient();
  return useLoad(() => verifyAuthenticity(light, { unit }), [light, idToText("unit", unit), seq]);
}

/** RC-6: whether a new owner must acknowledge something. */
export function hasWarnings({ reasons }: Authenticity, unit: Unit): boolean {
  const isMarked = reasons.some((it) =>
    ["recalled", "blocked material", "quality warning"].includes(it.result),
  );
  return (
    isMarked ||
    unit.quality === "FAIL" ||
    unit.isReworked === true ||
    unit.isUnserviceable === true ||
    unit.partProblems.includes("INSPECTION_FAILED")
  );
}

interface WarningProps {
  readonly isOwner: boolean;
  readonly onRemedied: () => void;
}

export function UnitWarnings({
  authenticity,
  ...props
}: WarningProps & { readonly authenticity: Authenticity | undefined }) {
  const isBlocked = authenticity?.reasons.some((it) => it.code === "LOT_BLOCKED");
  const quality = new Set(
    authenticity?.reasons.flatMap((it) => (it.result === "quality warning" ? it.message : [])),
  );
  return (
    <>
      <ShowMore items={authenticity?.recalls.filter(isUnrepaired) ?? []} step={RECALLS_SHOWN}>
        {(it) => <RecallNotice recall={it} {...props} />}
      </ShowMore>
      {quality.size > 0 && (
        <Notice tone="danger" title="Quality warning">
          {[...quality].join(" ")}
        </Notice>
      )}
      {isBlocked && (
        <Notice tone="danger" title="Made from blocked material">
          Do not use this unit until you have asked its maker.
        </Notice>
      )}
    </>
  );
}

function RecallNotice({ recall, isOwner, onRemedied }: WarningProps & { readonly recall: UnitRecall }) {
  const { id, unit, serial, record, remedy, isInPart } = recall;
  return (
    <Notice tone="danger" title={`${serial} ${isInPart ? "contains a recalled part" : "is recalled"}`}>
      <div class="stack-tight">
        <p>
          <bdi>{record.reason}</bdi> <a href={`/recalls/${idToText("rcll", id)}`}>See the recall</a>
        </p>
        {remedy && <p>A {remedy.kind} was accepted for it.</p>}
        {isOwner && !remedy && !isInPart && <RemedyStep recall={id} unit={unit} onDone={onRemedied} />}
      </div>
    </Notice>
  );
}
