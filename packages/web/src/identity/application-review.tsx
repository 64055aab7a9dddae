/** A registrar checks an application and approves it. */

import { bytesToHex, equalBytes, type Id } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import {
  approveRegistration,
  checkApproval,
  type KeyRequestOf,
  verifyKeyRequest,
} from "@touchmark/tasks/identity";
import { useState } from "preact/hooks";
import { findHolder } from "../account/connection.ts";
import type { Application } from "../account/database.ts";
import { Read } from "../account/reads.tsx";
import { storedKey } from "../account/stored-keys.ts";
import { ParticipantLink } from "../records/links.tsx";
import { useStartTask } from "../tasks/task-controls.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Details } from "../ui/details.tsx";
import { Form } from "../ui/forms/form.tsx";
import { Notice } from "../ui/notice.tsx";
import { requestOf } from "./application-link.ts";
import { countryName } from "./countries.ts";
import { Fingerprint } from "./key-parts.tsx";
import { RolesField } from "./roles.tsx";

type Request = KeyRequestOf<"registration">;

interface Checked {
  readonly request: Request;
  /** Set once the key belongs to the participant that the application describes. */
  readonly approvedAs: Id<"acct"> | undefined;
}

async function check(client: TaskClient, application: Application): Promise<Checked> {
  const request = requestOf(application);
  verifyKeyRequest(client, request);
  const holder = await findHolder(client, request.key);
  const isApproved = holder !== undefined && equalBytes(holder.record.legalDigest, request.legalDigest);
  if (!isApproved) await checkApproval(client, { request });
  return { request, approvedAs: isApproved ? holder.id : undefined };
}

function Approved({ request, participant }: { readonly request: Request; readonly participant: Id<"acct"> }) {
  const stored = storedKey(bytesToHex(request.key));
  return (
    <>
      <Notice tone="success" title="This application is approved">
        <ParticipantLink id={participant} /> is a participant. You can change the roles in the list below.
      </Notice>
      {stored !== undefined && stored.participant === undefined && (
        <div>
          <ButtonLink variant="primary" href="/join">
            Continue as {stored.name}
          </ButtonLink>
        </div>
      )}
    </>
  );
}

function ApprovalForm({
  request,
  application,
}: {
  readonly request: Request;
  readonly application: Application;
}) {
  const [roles, setRoles] = useState(application.roles);
  const { name, country, legalId, key } = request;
  const start = useStartTask();
  return (
    <Form
      submitLabel="Approve"
      onSubmit={() => start(approveRegistration, {}, { provide: () => ({ request, roles }) })}
    >
      <Details
        items={[
          ["Name", <bdi>{name}</bdi>],
          ["Country", countryName(country)],
          ["Register number", legalId === name ? "None given" : <bdi>{legalId}</bdi>],
          ["Key fingerprint", <Fingerprint publicKey={bytesToHex(key)} />],
        ]}
      />
      <Notice title="Check who sent it">
        The signature is valid, so these details come from the holder of the key. Anyone can create a key.
        Confirm the fingerprint with the applicant in a way that you trust, such as a phone call.
      </Notice>
      <RolesField
        label="Roles to grant"
        hint="The roles that the link asks for are selected. You decide which to grant."
        value={roles}
        onChange={setRoles}
      />
    </Form>
  );
}

export function ApplicationReview({ application }: { readonly application: Application }) {
  return (
    <Read live read={(client) => check(client, application)} inputs={[application]}>
      {({ request, approvedAs }) =>
        approvedAs === undefined ? (
          <ApprovalForm request={request} application={application} />
        ) : (
          <Approved request={request} participant={approvedAs} />
        )
      }
    </Read>
  );
}
