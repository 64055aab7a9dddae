import { useState } from "preact/hooks";
import { switchTo } from "../../account/account.ts";
import { connect } from "../../account/connection.ts";
import { finishSignOn, startSignOn } from "../../account/sign-on.ts";
import { useLoad } from "../../network/use-load.ts";
import { Card } from "../../ui/card.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { ErrorNotice, Spinner } from "../../ui/states.tsx";

/** Returns the provider's response, and removes its code from the address and the history. */
function takeResponse(): string | undefined {
  const { search, pathname } = location;
  if (!new URLSearchParams(search).has("state")) return undefined;
  history.replaceState(null, "", pathname);
  return search;
}

interface CompanySignInProps {
  /** The page to open afterwards. */
  readonly next: string;
  readonly onDone: (next: string) => void;
}

export function CompanySignIn({ next, onDone }: CompanySignInProps) {
  const [response] = useState(takeResponse);
  const load = useLoad(async () => {
    if (response === undefined) return;
    const finished = await finishSignOn(response);
    switchTo(await connect(finished.key));
    onDone(finished.next);
  }, [response]);
  return (
    <Card
      title="Company account"
      description="Your groups in the company's directory decide what you can do."
    >
      {response !== undefined && load.status === "loading" ? (
        <p class="row" role="status">
          <Spinner /> Signing you in
        </p>
      ) : (
        <Form submitLabel="Sign in with your company account" onSubmit={() => startSignOn(next)}>
          {load.status === "failed" && <ErrorNotice error={load.error} />}
        </Form>
      )}
    </Card>
  );
}
