import { UserCheck } from "lucide-preact";
import { useConnection } from "../../account/account.ts";
import { SignedIn } from "../../account/signed-in.tsx";
import { Page } from "../../ui/page.tsx";
import { EmptyCard } from "../../ui/states.tsx";
import { ApplicationQueue } from "./application-review.tsx";
import { ParticipantList } from "./participant-list.tsx";
import { RecoveryQueue } from "./recovery-queue.tsx";

export function RegistrarPage() {
  const connection = useConnection();
  return (
    <Page title="Applications" description="Admit participants and manage their roles.">
      <SignedIn to="review applications">
        {(me) =>
          connection !== undefined && me.roles.includes("registrar") ? (
            <>
              <ApplicationQueue connection={connection} />
              <RecoveryQueue connection={connection} />
              <div>
                <h2>Participants</h2>
                <p class="muted small">You can suspend only participants that you admitted.</p>
              </div>
              <ParticipantList me={me} />
            </>
          ) : (
            <EmptyCard icon={UserCheck} title="Only registrars can review applications" />
          )
        }
      </SignedIn>
    </Page>
  );
}
