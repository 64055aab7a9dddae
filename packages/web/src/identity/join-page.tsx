import { publicKeyOfFile } from "@touchmark/client/keys";
import { PartyPopper } from "lucide-preact";
import { useEffect, useRef } from "preact/hooks";
import { type Me, useConnection, useMe } from "../account/account.ts";
import { findHolder } from "../account/connection.ts";
import type { StoredKey } from "../account/database.ts";
import { Read } from "../account/reads.tsx";
import { isApplicant, storedKeys } from "../account/stored-keys.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { EmptyCard } from "../ui/states.tsx";
import { Steps } from "../ui/steps.tsx";
import { ApplicationForm } from "./application-form.tsx";
import { BackupStep, WaitingStep } from "./application-status.tsx";
import { SecureContext } from "./key-parts.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { SessionForm } from "./session-form.tsx";
import { TestMoneyButton } from "./test-money.tsx";

const STEPS = ["Details", "Backup", "Approval", "Sign in"] as const;

function JoinSteps({ current }: { readonly current: (typeof STEPS)[number] }) {
  const at = STEPS.indexOf(current);
  const list = useRef<HTMLDivElement>(null);
  // Each step replaces the button that had the focus.
  useEffect(() => {
    if (at === 0) return;
    list.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [at]);
  const stateOf = (index: number) => (index < at ? "done" : index === at ? "current" : "ahead");
  return (
    <div ref={list} tabIndex={-1}>
      <Steps
        label={`Step ${at + 1} of ${STEPS.length}: ${current}`}
        steps={STEPS.map((it, index) => [it, stateOf(index)])}
      />
    </div>
  );
}

function NextStep({ stored, isApproved }: { readonly stored: StoredKey; readonly isApproved: boolean }) {
  const { application } = stored;
  if (isApproved)
    return (
      <>
        <JoinSteps current="Sign in" />
        <Card
          title="Your application was approved"
          description="Sign in to start. The next step asks for your passphrase."
        >
          <SessionForm stored={stored} />
        </Card>
      </>
    );
  if (!stored.hasBackup)
    return (
      <>
        <JoinSteps current="Backup" />
        <BackupStep stored={stored} />
      </>
    );
  return (
    <>
      <JoinSteps current={application === undefined ? "Details" : "Approval"} />
      {application === undefined ? (
        <ApplicationForm stored={stored} />
      ) : (
        <WaitingStep stored={stored} application={application} />
      )}
    </>
  );
}

function Applicant({ stored }: { readonly stored: StoredKey }) {
  const { file } = stored;
  return (
    <>
      <Read live read={(client) => findHolder(client, publicKeyOfFile(file))} inputs={[file.publicKey]}>
        {(it) => <NextStep stored={stored} isApproved={it !== undefined} />}
      </Read>
      <div>
        <RemoveKeyButton stored={stored} />
      </div>
    </>
  );
}

function Welcome({ me }: { readonly me: Me }) {
  const actions = (
    <>
      <ButtonLink variant="primary" href="/">
        Browse designs
      </ButtonLink>
      {me.roles.includes("designer") && <ButtonLink href="/publish">Publish a design</ButtonLink>}
      {me.roles.includes("maker") && <ButtonLink href="/workshop">Set up your workshop</ButtonLink>}
      <TestMoneyButton me={me} />
    </>
  );
  return (
    <EmptyCard icon={PartyPopper} title={`Welcome, ${me.name}`} actions={actions}>
      You are a participant of this network. Your <a href="/account">account page</a> has your sessions and
      your backup.
    </EmptyCard>
  );
}

function Join() {
  const [me, connection] = [useMe(), useConnection()];
  const pending = storedKeys.value.find(isApplicant);
  if (pending !== undefined) return <Applicant stored={pending} />;
  if (me !== undefined && connection?.key.kind === "stored") return <Welcome me={me} />;
  return (
    <>
      <JoinSteps current="Details" />
      <ApplicationForm stored={undefined} />
      <p class="muted small">
        Already a participant? <a href="/sign-in">Sign in with your key</a>.
      </p>
    </>
  );
}

export function JoinPage() {
  return (
    <Page
      narrow
      title="Join the network"
      description="Create a key in this browser, and ask a registrar to admit you."
    >
      <SecureContext>
        <Join />
      </SecureContext>
    </Page>
  );
}
