import { KeyRound } from "lucide-preact";
import type { ComponentChildren, ComponentType } from "preact";
import { ButtonLink } from "../ui/button.tsx";
import { Page, type PageProps } from "../ui/page.tsx";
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

/** Declares a page whose content is only for participants. `to` completes "Sign in to". */
export function signedInPage(to: string, Content: ComponentType<{ readonly me: Me }>, page: PageProps) {
  return () => (
    <Page {...page}>
      <SignedIn to={to}>{(me) => <Content me={me} />}</SignedIn>
    </Page>
  );
}
