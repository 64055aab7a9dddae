/** The price breakdown beside the order form, which follows the user's input. */

import { durationInWords } from "@touchmark/client/text";
import { balances, escrowTotal, makerShare, orderTotal } from "@touchmark/state";
import { type Entries, getIfReadable, type TaskClient } from "@touchmark/tasks/internal";
import { describeTerms, needsLicenceGrant, previewOrder } from "@touchmark/tasks/internal/trade";
import { useRef } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { DesignImage } from "../../records/designs/design-image.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { AmountRow, Notes, PayoutRows } from "../../records/payouts.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Notice } from "../../ui/notice.tsx";
import { ErrorNotice, Loading } from "../../ui/states.tsx";
import { Time } from "../../ui/time.tsx";
import { useAfterPause } from "../../ui/use-after-pause.ts";
import type { OrderChoices } from "./order-form.ts";

async function readPreview(client: TaskClient, entries: Entries) {
  const preview = await previewOrder(client, entries);
  const { terms } = preview;
  const [notes, lacksLicence, balance] = await Promise.all([
    describeTerms(client, terms),
    needsLicenceGrant(client, terms),
    getIfReadable(client, balances, { account: terms.buyer, currency: terms.currency }),
  ]);
  return { ...preview, notes, lacksLicence, available: balance?.free ?? 0 };
}

type Preview = Awaited<ReturnType<typeof readPreview>>;

function Breakdown({ preview, choices }: { readonly preview: Preview; readonly choices: OrderChoices }) {
  const { terms, payouts, isFirm, notes, lacksLicence, available } = preview;
  const { currency, arbiterFee, maker } = terms;
  const total = escrowTotal(terms) + arbiterFee;
  return (
    <>
      <dl class="amounts">
        <PayoutRows payouts={payouts} currency={currency} />
        <AmountRow isTotal label="Price incl. VAT" amount={orderTotal(terms)} currency={currency} />
        {terms.paymentTerms && (
          <AmountRow
            label="Of which paid later"
            note={`${durationInWords(terms.paymentTerms.period)} after settlement`}
            amount={makerShare(terms)}
            currency={currency}
          />
        )}
        <AmountRow
          label="Refundable deposit"
          note="returned unless an arbiter rules"
          amount={arbiterFee}
          currency={currency}
        />
        <AmountRow isTotal label="Held now" amount={total} currency={currency} />
      </dl>
      <p class="muted small">
        Due <Time value={terms.dueAt} />.{" "}
        {isFirm ? (
          "The order is accepted at once."
        ) : (
          <>
            You are refunded unless the maker accepts by <Time value={terms.acceptBy} />.
          </>
        )}
      </p>
      <details class="small">
        <summary>All terms</summary>
        <div class="disclosed">
          <Notes notes={notes} />
        </div>
      </details>
      {lacksLicence && (
        <Notice tone="warning" title="The maker needs a licence">
          This design is private. Unless <ParticipantName id={choices.owner} /> has granted{" "}
          <ParticipantName id={maker} /> a licence or does so in time, the order cannot be made. Your payment
          could then stay in escrow until after the due date.
        </Notice>
      )}
      {available < total && (
        <Notice tone="warning" title="Not enough money">
          You have <Money amount={available} currency={currency} /> available.{" "}
          <a href="/balances">See your balances</a>.
        </Notice>
      )}
    </>
  );
}

/** `entries` is undefined while the form is incomplete. */
export function OrderSummary({
  choices,
  entries,
}: {
  readonly choices: OrderChoices;
  readonly entries: Entries | undefined;
}) {
  const client = useClient();
  const form = JSON.stringify(entries);
  const typed = useAfterPause(form);
  const load = useLoad(async () => entries && (await readPreview(client, entries)), [typed]);

  // The previous amounts stay until the new ones arrive, so that the button does not move.
  const latest = useRef<Preview | undefined>(undefined);
  if (load.status !== "loading") latest.current = valueOfLoad(load);
  const isBusy = load.status === "loading" || typed !== form;

  return (
    <div class="order-summary">
      <Card title="Summary">
        <div class="goods">
          <DesignImage version={choices.id} />
          <strong>
            <bdi>{choices.title}</bdi>
          </strong>
        </div>
        <div class="stack" aria-busy={isBusy}>
          {load.status === "failed" && <ErrorNotice error={load.error} />}
          {latest.current && <Breakdown preview={latest.current} choices={choices} />}
          {latest.current === undefined && load.status === "loading" && <Loading />}
          {latest.current === undefined && load.status === "done" && (
            <p class="muted small">Complete the form to see who receives what.</p>
          )}
        </div>
        <Button submit variant="primary">
          Review the order
        </Button>
      </Card>
    </div>
  );
}
