import { PartyPopper } from "lucide-preact";
import { useState } from "preact/hooks";
import { type Me, useClient, useConnection, useMe } from "../../account/account.ts";
import { isApplicant, storedKeys } from "../../account/stored-keys.ts";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { RadioGroup } from "../../ui/forms/fields.tsx";
import { Page } from "../../ui/page.tsx";
import { EmptyCard } from "../../ui/states.tsx";
import { ApplicationStatus } from "./application-status.tsx";
import { SecureContext } from "./key-parts.tsx";
import { readSignUp } from "./saved-sign-up.ts";
import { SignUp } from "./sign-up.tsx";
import { TestMoneyButton } from "./test-money.tsx";

const KINDS = [
  { value: "customer", label: "Buy products", hint: "Your account is ready at once." },
  { value: "business", label: "Design, make or trade", hint: "A registrar checks your business first." },
] as const;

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
      Your account is ready. Your <a href="/account">account page</a> has your passkeys, your backup and your
      personal data.
    </EmptyCard>
  );
}

function NewAccount() {
  const client = useClient();
  const [kind, setKind] = useState<(typeof KINDS)[number]["value"]>(() =>
    readSignUp(client.now())?.profile.business === undefined ? "customer" : "business",
  );
  return (
    <>
      <Card>
        <RadioGroup label="I want to" options={KINDS} value={kind} onChange={setKind} />
        <SignUp key={kind} isBusiness={kind === "business"} />
      </Card>
      <p class="muted small">
        Already have an account? <a href="/sign-in">Sign in</a>.
      </p>
    </>
  );
}

function Join() {
  const me = useMe();
  const connection = useConnection();
  // The form stores its key before it applies. That key is not an unfinished one.
  const [earlier] = useState(() => storedKeys.value.map((it) => it.file.publicKey));
  const pending = storedKeys.value.filter(
    (it) => isApplicant(it) && (it.waitsFor !== undefined || earlier.includes(it.file.publicKey)),
  );
  const isSignedIn = me !== undefined && connection?.key.kind === "stored";
  return (
    <>
      {pending.map((stored) => (
        <ApplicationStatus key={stored.file.publicKey} stored={stored} />
      ))}
      {isSignedIn && <Welcome me={me} />}
      {!isSignedIn && pending.every((it) => it.waitsFor === undefined) && <NewAccount />}
    </>
  );
}

export function JoinPage() {
  return (
    <Page narrow title="Create an account">
      <SecureContext>
        <Join />
      </SecureContext>
    </Page>
  );
}
