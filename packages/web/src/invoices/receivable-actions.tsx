/** What the viewer can do with one receivable. */
import {
  acceptReceivable,
  claimRecourse,
  equalBytes,
  firstClaim,
  type Id,
  type Invoice,
  type InvoicePart,
  isUnencumbered,
  offerReceivable,
  redeemReceivable,
  rescindReceivable,
  resolveParticipant,
  type WorkflowClient,
  waiveReceivable,
} from "@touchmark/client";
import { useClient, useMe } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { Checkbox, RadioGroup } from "../ui/fields.tsx";
import { useForm } from "../ui/use-form.ts";
import { AmountField, parseAmount, parseOptionalAmount } from "./amount-field.tsx";

const KINDS = [
  {
    value: "transfer",
    label: "Pay a supplier",
    hint: "The supplier takes over the amount instead of a payment.",
  },
  {
    value: "sell",
    label: "Sell",
    hint: "You receive the price now, and the buyer receives the invoice's payment.",
  },
  {
    value: "pledge",
    label: "Pledge",
    hint: "A financier lends you money, and is repaid first from the payment.",
  },
] as const;

interface OfferForm {
  readonly kind: (typeof KINDS)[number]["value"];
  readonly to: string;
  readonly amount: string;
  readonly price: string;
  readonly repayment: string;
  readonly hasRecourse: boolean;
}

const EMPTY_OFFER: OfferForm = {
  kind: "transfer",
  to: "",
  amount: "",
  price: "",
  repayment: "",
  hasRecourse: false,
};

function OfferPrompt({ part: { id, record } }: { readonly part: InvoicePart }) {
  const [form, bind] = useForm(EMPTY_OFFER);
  const { currency } = record;
  const isPledge = form.kind === "pledge";
  const run = async (client: WorkflowClient) =>
    await offerReceivable(client, {
      receivable: id,
      to: await resolveParticipant(client, form.to.trim()),
      amount: await parseOptionalAmount(client, form.amount, currency),
      price: form.kind === "transfer" ? undefined : await parseAmount(client, form.price, currency),
      repayment: isPledge ? await parseAmount(client, form.repayment, currency) : undefined,
      hasRecourse: form.hasRecourse,
    });
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel="Sell, pledge or pass on"
      title="Offer your receivable"
      success="You made the offer."
      run={run}
    >
      <RadioGroup label="Purpose" options={KINDS} {...bind("kind")} />
      <ParticipantField
        required
        label="Recipient"
        {...(isPledge && { withRole: "financier" })}
        {...bind("to")}
      />
      <AmountField
        label="Face value"
        hint="Leave it empty to offer all. A part is split off."
        currency={currency}
        {...bind("amount")}
      />
      {form.kind !== "transfer" && (
        <div class="columns">
          <AmountField required label={isPledge ? "Loan" : "Price"} currency={currency} {...bind("price")} />
          {isPledge && <AmountField required label="Repayment" currency={currency} {...bind("repayment")} />}
        </div>
      )}
      <Checkbox
        label="With recourse"
        hint="You owe the recipient what the debtor fails to pay."
        {...bind("hasRecourse")}
      />
    </ActionPrompt>
  );
}

const ACTIONS = {
  accept: ["Accept the offer", "You accepted the offer.", acceptReceivable],
  decline: ["Decline", "You declined the offer.", rescindReceivable],
  withdraw: ["Withdraw the offer", "You withdrew the offer.", rescindReceivable],
  redeem: ["Repay the loan", "You repaid the loan.", redeemReceivable],
  claim: ["Claim recourse", "You claimed recourse, and have a new invoice.", claimRecourse],
  waive: ["Waive the claim", "You waived the claim.", waiveReceivable],
} as const;

export function ReceivableActions({
  part,
  invoice,
}: {
  readonly part: InvoicePart;
  readonly invoice: Invoice;
}) {
  const [me, now] = [useMe(), useClient().now()];
  const isMe = (id: Id<"acct"> | undefined) => id !== undefined && me !== undefined && equalBytes(id, me.id);
  const { id: receivable, record } = part;
  const { holder, offer, pledge, status } = record;
  const { claimant, seller } = firstClaim(record);
  const isTradable = invoice.status === "OPEN";
  const isOffered = isTradable && offer !== undefined && now <= offer.until;
  const isUnpaid = invoice.status === "DEFAULTED" && status === "OPEN" && isMe(claimant);
  const available = [
    isOffered && isMe(offer.to) && ACTIONS.accept,
    isOffered && isMe(offer.to) && ACTIONS.decline,
    isOffered && isMe(holder) && ACTIONS.withdraw,
    pledge !== undefined && isMe(holder) && ACTIONS.redeem,
    isUnpaid && seller !== undefined && ACTIONS.claim,
    isUnpaid && ACTIONS.waive,
  ].filter((it) => it !== false);
  return (
    <>
      {isTradable && isMe(holder) && isUnencumbered(record, now) && <OfferPrompt part={part} />}
      {available.map(([title, success, run]) => (
        <ActionButton<unknown>
          key={title}
          variant={run === acceptReceivable || run === claimRecourse ? "primary" : undefined}
          title={title}
          success={success}
          run={(client) => run(client, { receivable })}
        >
          {title}
        </ActionButton>
      ))}
    </>
  );
}
