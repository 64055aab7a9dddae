/** The buttons for a unit and its seals. */

import { idToText } from "@touchmark/core";
import { orders, type Unit } from "@touchmark/state";
import {
  type AnyTask,
  type Found,
  getIfReadable,
  namedSeals,
  namedUnits,
  tasksIn,
  type UnitSeal,
} from "@touchmark/tasks/internal";
import * as tasks from "@touchmark/tasks/units";
import type { Me } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { isMe } from "../../records/own-records.tsx";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { Loaded } from "../../ui/states.tsx";

interface UnitActionsProps {
  readonly unit: Found<"unit", Unit>;
  readonly seals: readonly UnitSeal[];
  readonly me: Me;
  /** Whether the page shows a recall. Accepting the unit then acknowledges it. */
  readonly hasWarnings: boolean;
}

const MAIN_TASKS: readonly AnyTask[] = [
  tasks.rejectUnit,
  tasks.cancelUnitTransfer,
  tasks.flagUnit,
  tasks.unflagUnit,
];
/** Codes are shown only on their own page. */
const DESIGNED_TASKS: readonly AnyTask[] = [
  tasks.acceptUnit,
  tasks.transferUnit,
  tasks.createCodes,
  tasks.checkCode,
];
const OTHER_TASKS = tasksIn(tasks).filter((it) => !MAIN_TASKS.includes(it) && !DESIGNED_TASKS.includes(it));

export function UnitActions({ unit, seals, me, hasWarnings }: UnitActionsProps) {
  const { status, order, offer, owner, custodian, flag } = unit.record;
  const isInOrder = status === "MADE" && order !== undefined;
  const isHandledByOrder = useRead(
    async (client) => {
      if (!isInOrder) return false;
      const record = await getIfReadable(client, orders, order);
      if (record === undefined || record.status === "SETTLED" || record.status === "CANCELLED") return false;
      return record.shippedAt !== undefined || (offer === undefined && isMe(me, record.terms.maker));
    },
    [unit.record.seq],
  );
  const fixed = { unit: idToText("unit", unit.id) };
  const isMovable =
    (status === "MADE" || status === "LIVE") &&
    !unit.record.isInTransit &&
    !offer &&
    flag === "none" &&
    (isMe(me, owner) || isMe(me, custodian));
  const only = !isMe(me, owner) ? "custody" : isMe(me, custodian) ? "" : "ownership";
  return (
    <Loaded load={isHandledByOrder} inline>
      {(isHandled) =>
        // Accepting a delivery can release the payment, so it belongs on the order's page, after the scans.
        isHandled && order !== undefined ? (
          <div class="row">
            <ButtonLink small variant="primary" href={`/orders/${idToText("ordr", order)}`}>
              Open the order
            </ButtonLink>
          </div>
        ) : (
          <>
            <div class="row">
              {isMe(me, offer?.to) && (
                <TaskButton
                  small
                  variant="primary"
                  task={tasks.acceptUnit}
                  fixed={{ ...fixed, acknowledgeWarnings: `${hasWarnings}` }}
                >
                  {hasWarnings ? "Accept despite the warning" : "Accept"}
                </TaskButton>
              )}
              {isMovable && <TaskButton small task={tasks.transferUnit} fixed={fixed} initial={{ only }} />}
              <RecordTasks small tasks={MAIN_TASKS} entity={namedUnits} {...unit} />
            </div>
            <Disclosure summary="More actions">
              <div class="row disclosed">
                <RecordTasks small tasks={OTHER_TASKS} entity={namedUnits} {...unit} />
              </div>
              {seals.map(({ seal, record }) => (
                <div class="row disclosed">
                  {seals.length > 1 && <span class="muted small">Seal ({record.slot})</span>}
                  <RecordTasks small tasks={OTHER_TASKS} entity={namedSeals} id={seal} record={record} />
                </div>
              ))}
            </Disclosure>
          </>
        )
      }
    </Loaded>
  );
}
