import { UserCheck } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import type { Me } from "../account/account.ts";
import type { Application } from "../account/database.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { currentAddress, replaceAddress } from "../network/address.ts";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { FileField, TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { Page } from "../ui/page.tsx";
import { EmptyCard } from "../ui/states.tsx";
import { APPLICATION_BYTES_MAX, applicationIn } from "./application-link.ts";
import { ApplicationReview } from "./application-review.tsx";
import { ParticipantList } from "./participant-list.tsx";

function linkedApplication(): Application | undefined {
  const { hash } = currentAddress();
  return hash.length > 1 ? applicationIn(hash) : undefined;
}

function OpenApplication({ onOpen }: { readonly onOpen: (application: Application) => void }) {
  const [link, setLink] = useState("");
  const openFile = async ([file]: readonly File[]): Promise<void> => {
    if (file !== undefined) onOpen({ request: await file.slice(0, APPLICATION_BYTES_MAX).text(), roles: [] });
  };
  return (
    <Card
      title="Open an application"
      description="Applicants send you a link or a file. The network does not store applications."
    >
      <div class="columns">
        <Form submitLabel="Review" onSubmit={() => onOpen(applicationIn(link))}>
          <TextField label="Application link" required value={link} onChange={setLink} />
        </Form>
        <FileField label="Or an application file" accept=".json,application/json" onChange={openFile} />
      </div>
    </Card>
  );
}

function Registrar({ me }: { readonly me: Me }) {
  const [application, setApplication] = useState(linkedApplication);
  // Opening a second link in the same tab changes only the fragment.
  useEffect(() => {
    const follow = () => setApplication(linkedApplication());
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  const close = (): void => {
    replaceAddress(currentAddress().pathname);
    setApplication(undefined);
  };
  return (
    <>
      {application === undefined ? (
        <OpenApplication onOpen={setApplication} />
      ) : (
        <Card
          title="Application"
          actions={
            <Button small onClick={close}>
              Close
            </Button>
          }
        >
          <ApplicationReview key={application} application={application} />
        </Card>
      )}
      <Card
        title="Participants"
        description="As the node lists them. You can suspend only participants that you admitted."
      >
        <ParticipantList me={me} />
      </Card>
    </>
  );
}

export function RegistrarPage() {
  return (
    <Page title="Applications" description="Admit participants and manage their roles.">
      <SignedIn to="review applications">
        {(me) =>
          me.roles.includes("registrar") ? (
            <Registrar me={me} />
          ) : (
            <EmptyCard icon={UserCheck} title="Only registrars can review applications">
              If this is your own application, send the link to your registrar.
            </EmptyCard>
          )
        }
      </SignedIn>
    </Page>
  );
}
