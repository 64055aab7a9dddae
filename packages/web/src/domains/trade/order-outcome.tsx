/** Who gets what and when, during a notice, a dispute or a ruling. The workspace and the shop both show it. */

import { formatShare } from "@touchmark/client/files";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type NextSteps, type Order, type OrderAction, scrappedUnits } from "@touchmark/state";
import { goodsOfOrder } from "@touchmark/tasks/internal";
import { type OrderPayout, payoutTotal } from "@touchmark/tasks/internal/trade";
import { Fragment } from "preact";
import { useMe } from "../../account/account.ts";
import { ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { isMe } from "../../records/own-records.tsx";
import { AmountRow, Notes, PayoutRows, payoutLabel } from "../../records/payouts.tsx";
import { WarningNotices } from "../../records/warnings.tsx";
import { capitalize, countOf } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import type { OrderView } from "./order-view.ts";

/** The participants that can take an action, such as "you or mia". */
export function WhoCan({ next, action }: { readonly next: NextSteps; readonly action: OrderAction }) {
  const me = useMe();
  const ids = next.steps.flatMap((it) => (it.action === action && it.by !== "unknown" ? [it.by] : []));
  const names = ids
    .toSorted((a, b) => Number(isMe(me, b)) - Number(isMe(me, a)))
    .map((id) => (isMe(me, id) ? "you" : <ParticipantName key={idToText("acct", id)} id={id} />));
  return (
    <>
      {names.map((name, at) => (
        <Fragment key={at}>
          {at > 0 && (at === names.length - 1 ? " or " : ", ")}
          {name}
        </Fragment>
      ))}
    </>
  );
}

interface OutcomeProps {
  readonly view: OrderView;
  readonly next: NextSteps;
  readonly expected: NonNullable<OrderView["expected"]>;
  /** Uses the words of the shop's customers. */
  readonly isShop?: boolean;
}

const WITHOUT_RULING = {
  backup: "Without a ruling by then, another arbiter takes over.",
  extend:
    "The arbiter can no longer rule, so the case then gets more time and, if possible, another arbiter.",
  unknown: "What happens after that depends on a record that you cannot read.",
} as const;

function Deadline({ next, isShop }: OutcomeProps) {
  const { until, otherwise } = next;
  const date = (
    <>
      <strong class="number">
        <Time value={until} />
      </strong>{" "}
      (<Time relative value={until} />)
    </>
  );
  if (otherwise.kind === "cancel" || otherwise.kind === "overdue") return null;
  if (otherwise.kind !== "settle" || otherwise.cause === "noRuling") {
    return (
      <p>
        The money stays on hold. A ruling is due by {date}.{" "}
        {otherwise.kind === "settle"
          ? "Without one, the amounts below are paid then."
          : WITHOUT_RULING[otherwise.kind]}
      </p>
    );
  }
  return otherwise.cause === "ruling" ? (
    <p>The amounts below are paid on {date}, or as soon as the buyer or the maker approves the ruling.</p>
  ) : (
    <p>
      The amounts below are paid on {date}. Until then, <WhoCan next={next} action="dispute" /> can{" "}
      {isShop ? "report a problem" : "open a dispute"}, and an arbiter then decides.
    </p>
  );
}

type Part = readonly [label: string, amount: number];

interface ShareProps {
  readonly id: Id<"acct">;
  readonly side: "buyer" | "maker";
  readonly parts: readonly Part[];
  readonly currency: string;
}

function Share({ id, side, parts, currency }: ShareProps) {
  const label = isMe(useMe(), id) ? (
    "You get"
  ) : (
    <>
      The {side} <ParticipantName id={id} /> gets
    </>
  );
  const total = parts.reduce((sum, [, amount]) => sum + amount, 0);
  return (
    <>
      <AmountRow isTotal label={label} amount={total} currency={currency} />
      {parts.map(([name, amount]) => (
        <AmountRow isPart key={name} label={name} amount={amount} currency={currency} />
      ))}
    </>
  );
}

const PURPOSES_OF: Readonly<Record<ShareProps["side"], readonly OrderPayout["purpose"][]>> = {
  buyer: ["refund", "compensation"],
  maker: ["maker", "shipping", "tax"],
};

/** The part of a deposit or a bond that goes back to its owner, if any does. */
function returnedParts(name: string, held: number, kept: number): readonly Part[] {
  if (held <= kept) return [];
  const label = kept > 0 ? `Rest of the ${name} returned` : `${capitalize(name)} returned`;
  return [[label, held - kept]];
}

function Amounts({ view, isShop, expected }: OutcomeProps) {
  const { terms } = view.order;
  const { currency, quantity } = terms;
  const { settlement } = expected;
  const payouts = expected.payouts.filter((it) => it.purpose !== "early refund");
  const { payable, forfeited, arbiterFee } = settlement;
  const bond = isShop ? "deposit" : "bond";

  const partsOf = (side: ShareProps["side"]) =>
    payouts
      .filter((it) => PURPOSES_OF[side].includes(it.purpose) && it.purpose !== "maker")
      .map((it): Part => [payoutLabel(it), it.amount]);

  const ordered = countOf(quantity, isShop ? "item" : "unit");
  const units = payable.length === quantity ? ordered : `${payable.length} of ${ordered}`;
  const payment: Part = [
    `Payment for ${units}${terms.paymentTerms ? ", by invoice" : ""}`,
    settlement.division.earned,
  ];
  const parts = {
    buyer: [...partsOf("buyer"), ...returnedParts("deposit", terms.arbiterFee, arbiterFee.buyer)],
    maker: [payment, ...partsOf("maker"), ...returnedParts(bond, terms.bond, forfeited + arbiterFee.maker)],
  };

  const sides = view.party === "maker" ? (["maker", "buyer"] as const) : (["buyer", "maker"] as const);
  const others = payouts.filter((it) => !sides.some((side) => PURPOSES_OF[side].includes(it.purpose)));

  return (
    <dl class="amounts">
      {sides.map((side) => (
        <Share key={side} id={terms[side]} side={side} parts={parts[side]} currency={currency} />
      ))}
      {others.length > 0 && (
        <AmountRow isTotal label="Others get" amount={payoutTotal(others)} currency={currency} />
      )}
      <PayoutRows isPart payouts={others} currency={currency} />
    </dl>
  );
}

/** Explains the amounts that differ from the agreed ones. */
function notesOf({ view, isShop, expected: { settlement, payouts } }: OutcomeProps) {
  const { order, party, units, advance } = view;
  const { currency, bond } = order.terms;
  const { division, arbiterFee, ruling, total, forfeited } = settlement;
  const money = (amount: number) => <Money amount={amount} currency={currency} />;

  const serialsOf = (ids: Order["units"]) =>
    units.filter((unit) => ids.some((it) => equalBytes(it, unit.id))).map((it) => it.serial);
  const serials = serialsOf(ruling.voidUnits);
  const scrapped = serialsOf(scrappedUnits(order, ruling));
  const early = payouts.find((it) => it.purpose === "early refund");

  return [
    <>
      {party === "buyer" ? "You pay" : "The buyer pays"} {total === 0 ? "nothing" : money(total)} for the
      order.
    </>,
    early !== undefined && <>{money(early.amount)} has already been refunded, for work that was not done.</>,
    forfeited > 0 && (
      <>
        {party === "maker" ? "You lose" : "The maker loses"} {money(forfeited)} of the{" "}
        {isShop ? "deposit" : "bond"} of {money(bond)}.
      </>
    ),
    serials.length > 0 && (
      <>
        Not paid for: <bdi>{serials.join(", ")}</bdi>.
      </>
    ),
    scrapped.length > 0 && (
      <>
        Recorded as scrapped: <bdi>{scrapped.join(", ")}</bdi>.
      </>
    ),
    division.penalty > 0 && <>The maker's payment is lower by a late penalty of {money(division.penalty)}.</>,
    ruling.buyerBps > 0 && `The ruling refunds ${formatShare(ruling.buyerBps)} of the maker's earnings.`,
    order.ruling !== undefined && (
      <>
        Of the arbiter's fee, the buyer pays {money(arbiterFee.buyer)} and the maker {money(arbiterFee.maker)}
        .
      </>
    ),
    advance?.record.status === "FUNDED" && (
      <>
        The maker's payment first repays {money(advance.record.repayment)} to{" "}
        <ParticipantName id={advance.record.financier} />. The maker owes any part that it does not cover.
      </>
    ),
  ].filter((it) => it !== false);
}

export function PendingOutcome(props: OutcomeProps) {
  return (
    <>
      <Deadline {...props} />
      <section class="outcome">
        <h3>
          {props.view.order.status === "DISPUTED" ? "Who gets what if no arbiter rules" : "Who gets what"}
        </h3>
        <Amounts {...props} />
        <Notes notes={notesOf(props)} />
      </section>
    </>
  );
}

export function OrderWarnings({ view: { order, can } }: Pick<OutcomeProps, "view">) {
  return (
    <WarningNotices of={goodsOfOrder(order)}>
      {can("dispute") && (
        <p>A warning does not change the payment by itself. An arbiter can take it into account.</p>
      )}
    </WarningNotices>
  );
}
