/** The requests for a recovery that wait on a registrar's server. */
import { bytesToHex } from "@touchmark/core";
import { participants } from "@touchmark/state";
import {
  listRecoveryRequests,
  type QueuedRecovery,
  recoverAccount,
} from "@touchmark/tasks/internal/identity";
import { useAction } from "../../account/action.tsx";
import { type Connection, readingSigner } from "../../account/connection.ts";
import { Read, useLiveRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { Time } from "../../ui/time.tsx";
import { Fingerprint } from "./key-parts.tsx";
import { downloadRecoveryRequest } from "./recover-page.tsx";

function Item({ queued, chainId }: { readonly queued: QueuedRecovery; readonly chainId: string }) {
  const { participant, key, proof, codeProof, name, email, receivedAt } = queued;
  const request = { kind: "recovery", chainId, participant, key, proof, codeProof } as const;
  const start = useAction();
  const record = valueOfLoad(useLiveRead((client) => client.require(participants, participant)));
  const recover = () =>
    start({
      title: recoverAccount.title,
      success: "The recovery has started. A second registrar must confirm it.",
      run: (client) => recoverAccount(client, { request }),
    });
  return (
    <li class="stack-tight">
      <h3>
        <bdi>{name}</bdi>
      </h3>
      <Details
        items={[
          ["Account", <ParticipantLink id={participant} />],
          ["Email", email],
          ["Received", <Time value={receivedAt} />],
          ["New key", <Fingerprint publicKey={bytesToHex(key)} />],
          ["Status", record?.recovery && (record.recovery.second ? "Confirmed" : "Needs a second registrar")],
        ]}
      />
      <div class="row">
        {record !== undefined && record.recovery === undefined && (
          <Button variant="primary" onClick={recover}>
            Start the recovery
          </Button>
        )}
        <Button onClick={() => downloadRecoveryRequest(request)}>Download for the second registrar</Button>
      </div>
    </li>
  );
}

export function RecoveryQueue({ connection: { client, key, chain } }: { readonly connection: Connection }) {
  const read = async () => {
    const signer = readingSigner({ key, chain });
    return signer === undefined ? [] : await listRecoveryRequests(client, signer);
  };
  return (
    <Card
      title="Lost keys"
      description="A request shows only that someone can read the person's email. A customer also needs a recovery code or a bank transfer, which the ledger checks. Check anyone else yourself."
      actions={<TaskButton task={recoverAccount}>Open a request file</TaskButton>}
    >
      <Read inline read={read}>
        {(requests) =>
          requests.length > 0 && (
            <ul class="items">
              {requests.map((it) => (
                <Item key={bytesToHex(it.key)} queued={it} chainId={client.chainId} />
              ))}
            </ul>
          )
        }
      </Read>
    </Card>
  );
}
