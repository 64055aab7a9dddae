/** The actions that need chips. Each asks for the chip files first if some are out of reach. */

import { equalBytes, idToText } from "@touchmark/core";
import type { TaskClient, UnitSeal } from "@touchmark/tasks/internal";
import type { SealedUnit } from "@touchmark/tasks/internal/production";
import { attachSeals, findBlankSeals } from "@touchmark/tasks/internal/units";
import type { ComponentChildren } from "preact";
import { chipsInReach } from "../../account/chips.ts";
import { Read } from "../../account/reads.tsx";
import { isDevnet } from "../../network/devnet.ts";
import { useLoad } from "../../network/use-load.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";
import type { ButtonStyle } from "../../ui/button.tsx";
import { Loaded } from "../../ui/states.tsx";
import { countOf } from "../../ui/text.ts";
import { LoadChips } from "./chip-controls.tsx";

function MissingChips({ children }: { readonly children: ComponentChildren }) {
  return (
    <div class="row">
      <LoadChips />
      <span class="muted small">{children}</span>
    </div>
  );
}

export function AttachSeals({
  units,
  variant,
}: Pick<ButtonStyle, "variant"> & { readonly units: readonly SealedUnit[] }) {
  const countBlanks = async (client: TaskClient) =>
    (await findBlankSeals(client, await chipsInReach(), units.length)).length;
  const ids = units.map((it) => idToText("unit", it.id));
  return (
    <Read live read={countBlanks} inputs={[units.length]} inline>
      {(count) =>
        count < units.length ? (
          <MissingChips>
            You need {countOf(units.length - count, "more blank seal")} from a seal issuer.
            {isDevnet() && " On the devnet, act as sealer and issue some in the workshop."}
          </MissingChips>
        ) : (
          <TaskButton variant={variant} task={attachSeals} fixed={{ units: ids, slot: "body" }} />
        )
      }
    </Read>
  );
}

interface WithChipsProps {
  readonly seals: readonly UnitSeal[];
  readonly children: ComponentChildren;
}

/** Renders its content once the chip of every seal is available. */
export function WithChips({ seals, children }: WithChipsProps) {
  const chips = useLoad(chipsInReach, [], { live: true });
  // Verifiers report the responses of an attested chip.
  const scanned = seals.filter(({ record }) => record.profile !== "attested");
  return (
    <Loaded load={chips} inline>
      {(found) => {
        const missing = scanned.filter(({ record }) => !found.some((it) => equalBytes(it.uid, record.uid)));
        if (missing.length === 0) return children;
        return (
          <MissingChips>{countOf(missing.length, "chip")} must be loaded before you can scan.</MissingChips>
        );
      }}
    </Loaded>
  );
}
