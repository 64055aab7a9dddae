import { shortIdText } from "@touchmark/client/text";
import { findGoods } from "@touchmark/tasks/internal/views";
import { useState } from "preact/hooks";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { NamedLink, recordPath } from "../../records/record-link.tsx";
import { Scanner } from "../../scanner/scanner.tsx";
import { Card } from "../../ui/card.tsx";
import { Page } from "../../ui/page.tsx";
import { Redirect } from "../../ui/redirect.ts";
import { Time } from "../../ui/time.tsx";

const FIELD = {
  label: "Batch number, label or link",
  hint: "Scan the label, or paste a link from the maker. A number finds only batches in your programmes, or that you have certified.",
  isWanted: (code: string) => /(piece|lot|unit)1/.test(code),
};

export function CertifyPage() {
  const [text, setText] = useState("");
  const results = ({ labelled, items }: Awaited<ReturnType<typeof findGoods>>) => {
    if (labelled !== undefined) return <Redirect to={recordPath(labelled)} />;
    return (
      <Card
        title={
          text === ""
            ? "Recent batches and lots"
            : items.length > 0
              ? "Results"
              : `Nothing found for "${text}"`
        }
      >
        {items.map(({ id, name, title, createdAt }) => (
          <p key={id} class="row-between small">
            <span>
              <NamedLink id={id} /> <bdi>{id.startsWith("cert1") ? name : title}</bdi>{" "}
              <code class="muted">{shortIdText(id)}</code>
            </span>
            {createdAt !== undefined && <Time value={createdAt} isDate />}
          </p>
        ))}
        <p class="muted small">
          Batches outside your programmes are private. Scan the label, or ask the maker for the link to the
          batch's page.
        </p>
      </Card>
    );
  };
  return (
    <Page narrow title="Certify a batch" description="Open the batch, then issue or revoke a certificate.">
      <SignedIn to="certify a batch">
        {() => (
          <>
            <Scanner keepsText input={FIELD} onScan={setText} />
            <Read read={(client) => findGoods(client, text.trim())} inputs={[text]}>
              {results}
            </Read>
          </>
        )}
      </SignedIn>
    </Page>
  );
}
