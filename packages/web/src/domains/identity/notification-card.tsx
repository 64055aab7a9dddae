import { ignoreDenial } from "@touchmark/client";
import { notifiers } from "@touchmark/state";
import { disableNotifications, enableNotifications } from "@touchmark/tasks/identity";
import type { Me } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { TaskButton, useStartTask } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";

export function NotificationCard({ me }: { readonly me: Me }) {
  const start = useStartTask();
  return (
    <Card
      title="Emails"
      description="An email says that something waits, or how an order will settle. Your registrar sees the kind of each item, its deadline and those amounts, but no names. It always warns you if someone tries to recover your account."
    >
      <Read
        live
        inline
        read={async (client) => (await client.get(notifiers, me.id).catch(ignoreDenial)) !== undefined}
      >
        {(isOn) => (
          <div class="stack-tight">
            <label class="row">
              <input
                type="checkbox"
                role="switch"
                checked={isOn}
                aria-checked={isOn}
                onClick={(event) => {
                  // The switch shows the ledger's state, so it moves only when the task has finished.
                  event.preventDefault();
                  void start(isOn ? disableNotifications : enableNotifications, {});
                }}
              />
              Email me when something waits for me
            </label>
            {/* T-19: a node could hide the grant, so ending it must not depend on the switch. */}
            {!isOn && (
              <div class="row">
                <span class="muted small">
                  The node cannot prove that emails are off. To be sure, turn them off.
                </span>
                <TaskButton small task={disableNotifications} fixed={{}}>
                  Turn off emails
                </TaskButton>
              </div>
            )}
          </div>
        )}
      </Read>
    </Card>
  );
}
