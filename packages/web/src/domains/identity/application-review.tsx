/** A registrar checks the applications on its server, and decides on them. */

import { InputError } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import {
  applicationId,
  approveApplication,
  listApplications,
  type QueuedApplication,
  rejectApplication,
} from "@touchmark/tasks/internal/identity";
import { Inbox, RefreshCw } from "lucide-preact";
import { useState } from "preact/hooks";
import { type Connection, readingSigner } from "../../account/connection.ts";
import { useRead } from "../../account/reads.tsx";
import { countryName } from "../../records/countries.ts";
import { TaskButton, useStartTask } from "../../tasks/task-controls.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";
import { Fingerprint } from "./key-parts.tsx";
import { RolesField } from "./roles.tsx";

function Review({
  application,
  onDone,
}: {
  readonly application: QueuedApplication;
  readonly onDone: () => void;
}) {
  const { name, country, legalId, email, key, receivedAt } = application;
  const [roles, setRoles] = useState(application.roles);
  const start = useStartTask();
  const fixed = { application: applicationId(application) };
  return (
    <Card
      title={<bdi>{name}</bdi>}
      description="Only the email address is confirmed. Check the business, and confirm the fingerprint with it in a way that you trust, such as a phone call."
      details={[
        ["Email address", email],
        ["Country", countryName(country)],
        ["Register number", legalId === name ? "None given" : <bdi>{legalId}</bdi>],
        ["Key fingerprint", <Fingerprint publicKey={bytesToHex(key)} />],
        ["Received", <Time value={receivedAt} />],
      ]}
    >
      <RolesField
        label="Roles to grant"
        hint="The roles that the applicant asked for are selected. You decide which to grant."
        value={roles}
        onChange={setRoles}
      />
      <div class="row">
        <Button
          variant="primary"
          onClick={() => start(approveApplication, fixed, { provide: () => ({ roles }), onDone })}
        >
          Approve
        </Button>
        <TaskButton task={rejectApplication} fixed={fixed} onDone={onDone}>
          Reject
        </TaskButton>
      </div>
    </Card>
  );
}

async function readApplications({ client, key, chain }: Connection): Promise<readonly QueuedApplication[]> {
  const signer = readingSigner({ key, chain });
  if (signer !== undefined) return await listApplications(client, signer);
  throw new InputError("the list of applications needs a session", "Start one on your account page.");
}

export function ApplicationQueue({ connection }: { readonly connection: Connection }) {
  const load = useRead(() => readApplications(connection));
  const refresh = (
    <Button small icon={RefreshCw} onClick={load.reload}>
      Refresh
    </Button>
  );
  return (
    <Loaded load={load}>
      {(applications) =>
        applications.length === 0 ? (
          <Card title="Waiting for review" actions={refresh}>
            <Empty icon={Inbox} title="No application is waiting" />
          </Card>
        ) : (
          applications.map((it) => <Review key={bytesToHex(it.key)} application={it} onDone={load.reload} />)
        )
      }
    </Loaded>
  );
}
