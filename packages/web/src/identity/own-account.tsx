import { Building2 } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { type Me, stopWorking, useWorkplace } from "../account/account.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { Button } from "../ui/button.tsx";
import { EmptyCard } from "../ui/states.tsx";

interface OwnAccountProps {
  /** Completes "Sign in to". */
  readonly to: string;
  readonly children: (me: Me) => ComponentChildren;
}

/** Like `SignedIn`, for settings that staff cannot change for a company. */
export function OwnAccount({ to, children }: OwnAccountProps) {
  if (useWorkplace() === undefined) return <SignedIn to={to}>{children}</SignedIn>;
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
