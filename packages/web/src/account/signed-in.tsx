import { KeyRound } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { ButtonLink } from "../ui/button.tsx";
import { signInLink } from "../ui/sign-in-link.ts";
import { EmptyCard } from "../ui/states.tsx";
import { type Me, useMe } from "./account.ts";

interface SignedInProps {
  /** Completes "Sign in to", for example "see your orders". */
  readonly to: string;
  /** It must not call hooks. Render a component instead. */
  readonly children: (me: Me) => ComponentChildren;
}

/** Renders its content for a participant, and asks a visitor to sign in. */
export function SignedIn({ to, children }: SignedInProps) {
  const me = useMe();
  if (me !== undefined) return <>{children(me)}</>;
  const actions = (
    <>
      <ButtonLink variant="primary" href="/join">
        Create an account
      </ButtonLink>
      <ButtonLink href={signInLink()}>Sign in</ButtonLink>
    </>
  );
  return (
    <EmptyCard icon={KeyRound} title={`Sign in to ${to}`} actions={actions}>
      A new account needs only an email address.
    </EmptyCard>
  );
}
