import { Building2 } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { type Me, stopWorking, useConnection, useWorkplace } from "../../account/account.ts";
import { SignedIn } from "../../account/signed-in.tsx";
import { Button } from "../../ui/button.tsx";
import { EmptyCard } from "../../ui/states.tsx";

interface OwnAccountProps {
  /** Completes "Sign in to". */
  readonly to: string;
  readonly children: (me: Me) => ComponentChildren;
}

/** Like `SignedIn`, for settings that staff cannot change for a company. */
export function OwnAccount({ to, children }: OwnAccountProps) {
  const isManaged = useConnection()?.key.kind === "device";
  if (useWorkplace() === undefined) return <SignedIn to={to}>{children}</SignedIn>;
  if (isManaged) {
    return (
      <EmptyCard icon={Building2} title="Your company manages this account">
        Ask your administrator to change your roles or your limit.
      </EmptyCard>
    );
  }
  const action = (
    <Button variant="primary" onClick={stopWorking}>
      Continue as myself
    </Button>
  );
  return (
    <EmptyCard icon={Building2} title="This page is about your own account" actions={action}>
      Only the company's own key can change its settings.
    </EmptyCard>
  );
}
