/** What a participant must see on every page. */
import { stopWorking, useConnection, useWorkplace } from "../account/account.ts";
import { runAction } from "../account/action.tsx";
import { type Connection, nameOfHolder } from "../account/connection.ts";
import { Button } from "../ui/button.tsx";
import { Notice } from "../ui/notice.tsx";
import { Time } from "../ui/time.tsx";

function veto(connection: Connection): Promise<void> {
  return runAction(connection, {
    title: "Stop the recovery",
    success: "The recovery has ended. Your key is still the only one.",
    run: async (client) => (await import("@touchmark/tasks/identity")).objectToKeyChange(client, {}),
  });
}

export function AccountNotices() {
  const connection = useConnection();
  const workplace = useWorkplace();
  if (connection === undefined) return null;
  const { recovery } = connection.record;
  const isManaged = connection.key.kind === "device";
  return (
    <>
      {recovery && !isManaged && (
        <Notice tone="danger" title="Someone has asked to take over your account with a new key">
          <div class="row-between">
            <p>
              {recovery.second
                ? "Two registrars have agreed. You lose access on "
                : "A second registrar can agree until "}
              <Time value={recovery.due} />. If you did not ask for this, stop it now.
            </p>
            <Button variant="primary" onClick={() => veto(connection)}>
              Stop the recovery
            </Button>
          </div>
        </Notice>
      )}
      {workplace && (
        <div class="notice tone-info workplace">
          <p>
            You are working for{" "}
            <strong>
              <bdi>{nameOfHolder(workplace.company)}</bdi>
            </strong>{" "}
            ({workplace.roles.join(", ")}).
          </p>
          {!isManaged && (
            <Button small onClick={stopWorking}>
              Switch back
            </Button>
          )}
        </div>
      )}
    </>
  );
}
