/** The part of an order's page that shows its invoice or its advance. */
import {
  ADVANCE_ACTIONS,
  ADVANCE_REQUEST,
  cancelAdvance,
  consentToChange,
  equalBytes,
  fundAdvance,
  type Id,
  idToText,
  makerShare,
  type OrderPage,
  repayAdvance,
  requestAdvance,
  resolveParticipant,
  type Terms,
  type WorkflowClient,
} from "@touchmark/client";
import { readOrderCharge } from "@touchmark/standards";
import { useMe } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { Money } from "../records/money.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { useForm } from "../ui/use-form.ts";
import { AmountField, parseAmount } from "./amount-field.tsx";
import { ExportPrompt } from "./export-prompt.tsx";
import { FinanceBadge } from "./status-badges.tsx";

function RequestPrompt({ order, terms }: { readonly order: Id<"ordr">; readonly terms: Terms }) {
  const [form, bind] = useForm({ financier: "", amount: "", repayment: "" });
  const { currency } = terms;
  const run = async (client: WorkflowClient) =>
    await requestAdvance(client, {
      order,
      financier: await resolveParticipant(client, form.financier.trim()),
      amount: await parseAmount(client, form.amount, currency),
      repayment: await parseAmount(client, form.repayment, currency),
    });
  const limit = (
    <>
      At most your share of <Money amount={makerShare(terms)} currency={currency} />.
    </>
  );
  return (
    <ActionPrompt
      buttonLabel="Request an advance"
      title="Request an advance"
      success="You asked for the advance."
      run={run}
    >
      <ParticipantField required label="Financier" withRole="financier" {...bind("financier")} />
      <div class="columns">
        <AmountField
          required
          label="Amount"
          hint="Paid to you now."
          currency={currency}
          {...bind("amount")}
        />
        <AmountField required label="Repayment" hint={limit} currency={currency} {...bind("repayment")} />
      </div>
    </ActionPrompt>
  );
}

const ACTIONS = [
  ["fund", "Pay the advance", "You paid the advance.", fundAdvance],
  ["cancel", "Cancel the request", "You cancelled the request.", cancelAdvance],
  ["consent", "Consent to the proposal", "You consented to the proposal.", consentToChange],
  ["repay", "Repay now", "You repaid the advance.", repayAdvance],
] as const;

function InvoiceLink({ id }: { readonly id: Id<"inv"> }) {
  return <ButtonLink href={`/invoices/${idToText("inv", id)}`}>See the invoice</ButtonLink>;
}

export function OrderFinance({ id, page }: { readonly id: Id<"ordr">; readonly page: OrderPage }) {
  const me = useMe();
  const isMe = (party: Id<"acct">) => me !== undefined && equalBytes(party, me.id);
  const { order, outcome, advance } = page;
  const { terms } = order;
  if (outcome?.kind === "settled" && outcome.invoice !== undefined)
    return (
      <Card
        title="Invoice"
        description="The maker's share is paid under an invoice."
        actions={<InvoiceLink id={outcome.invoice} />}
      />
    );
  if (advance === undefined) {
    const isEligible =
      terms.paymentTerms === undefined && ADVANCE_REQUEST.in.some((it) => it === order.status);
    if (!isEligible || !isMe(terms.maker)) return null;
    return (
      <Card
        title="Advance"
        description="A financier can pay you part of your share now."
        actions={<RequestPrompt order={id} terms={terms} />}
      />
    );
  }
  const { record, description } = advance;
  const isProposed = order.proposal !== undefined && order.proposal.hasConsent !== true;
  const actions = ACTIONS.filter(([verb]) => {
    const { by, in: status } = ADVANCE_ACTIONS[verb];
    return (
      status === record.status && by.some((it) => isMe(record[it])) && (verb !== "consent" || isProposed)
    );
  }).map(([verb, title, success, run]) => (
    <ActionButton
      key={verb}
      variant={verb === "fund" ? "primary" : undefined}
      title={title}
      success={success}
      run={(client) => run(client, { advance: advance.id })}
    >
      {title}
    </ActionButton>
  ));
  return (
    <Card
      title="Advance"
      actions={record.shortfall === undefined ? actions : <InvoiceLink id={record.shortfall} />}
    >
      <p>
        <FinanceBadge status={record.status} /> {description}
      </p>
    </Card>
  );
}

/** What a settled order paid from escrow can be exported as a paid invoice. */
export function OrderExport({ id, page }: { readonly id: Id<"ordr">; readonly page: OrderPage }) {
  if (page.outcome?.kind !== "settled" || page.outcome.units === 0) return null;
  return (
    <Card
      title="E-invoice"
      description="The amount paid from escrow, as a paid invoice for your accounting system."
      actions={<ExportPrompt read={(client) => readOrderCharge(client, id)} />}
    />
  );
}
