import { signal } from "@preact/signals";
import { idToText } from "@touchmark/core";
import { balances } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { addressLines } from "@touchmark/tasks/internal/messages";
import {
  designGoods,
  type MakerQuote,
  Market,
  noQuoteError,
  purchaseTerms,
} from "@touchmark/tasks/internal/shop";
import { CircleCheck, ShoppingCart } from "lucide-preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useMe, useWorkplace } from "../../account/account.ts";
import { useAction } from "../../account/action.tsx";
import { ActionButton } from "../../account/action-button.tsx";
import type { Checkout, OrderAttempt } from "../../account/database.ts";
import { useLiveRead, useRead } from "../../account/reads.tsx";
import { deleteCheckout, savedCheckout, updateCheckout } from "../../account/saved-checkout.ts";
import { SignedIn } from "../../account/signed-in.tsx";
import { type Load, valueOfLoad } from "../../network/use-load.ts";
import { countryOptions } from "../../records/countries.ts";
import { Money } from "../../records/money.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Select, TextField } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { signInLink } from "../../ui/sign-in-link.ts";
import { EmptyCard, Loaded } from "../../ui/states.tsx";
import { SignUp } from "../identity/sign-up.tsx";
import { PayIn } from "../payments/pay-in.tsx";
import { CheckoutGoods, CheckoutPrice } from "./checkout-summary.tsx";
import { setDestination } from "./destination.tsx";
import {
  placeOrder,
  saveForOtherDevices,
  syncCheckout,
  ticketCancellation,
  unfinishedAttempt,
} from "./place-order.ts";

interface CheckoutProps {
  readonly checkout: Checkout;
}

export function CheckoutPage() {
  const checkout = savedCheckout.value;
  const me = useMe();
  if (checkout === undefined) {
    return (
      <Page title="Checkout">
        <EmptyCard
          icon={ShoppingCart}
          title="You have nothing to check out"
          actions={<ButtonLink href="/">Go to the shop</ButtonLink>}
        >
          Choose a design, upload your own part, or{" "}
          <a href="/checkout/saved">continue an order from another device</a>.
        </EmptyCard>
      </Page>
    );
  }
  const { goods } = checkout;
  const href = goods.kind === "design" ? `/designs/${idToText("vers", goods.version)}` : "/upload";
  return (
    <Page title="Checkout" back={{ href, label: "Change your order" }}>
      {checkout.ticket && me === undefined ? (
        <SignedIn to="finish your order">{() => null}</SignedIn>
      ) : (
        <CheckoutOrFinish key={checkout.id} checkout={checkout} />
      )}
    </Page>
  );
}

type PlaceOrder = (agreed: OrderAttempt) => Promise<void>;

function CheckoutOrFinish({ checkout }: CheckoutProps) {
  const act = useAction();
  const { route } = useLocation();
  const unfinished = useRead(async (client) => {
    const current = savedCheckout.peek() ?? checkout;
    return (
      (await unfinishedAttempt(client, current)) ??
      ((await syncCheckout(client, current)) ? undefined : "ended")
    );
  });
  const place: PlaceOrder = async (agreed) => {
    await act({
      title: "Placing your order",
      success: "Your order is placed.",
      isApproved: true,
      run: (client) => placeOrder(client, checkout, agreed),
      onDone: (order) => route(`/orders/${idToText("ordr", order)}`, true),
    });
    unfinished.reload();
  };
  return (
    <Loaded load={unfinished}>
      {(attempt) =>
        attempt === undefined ? (
          <CheckoutForm checkout={checkout} place={place} />
        ) : attempt === "ended" ? (
          <EmptyCard
            icon={CircleCheck}
            title="This checkout has ended"
            actions={<Button onClick={deleteCheckout}>Close it</Button>}
          >
            It was ordered or discarded on another device, or belongs to another account.{" "}
            <a href="/orders">See your orders</a>.
          </EmptyCard>
        ) : (
          <FinishOrder checkout={checkout} finish={() => place(attempt)} />
        )
      }
    </Loaded>
  );
}

function FinishOrder({ checkout, finish }: CheckoutProps & { readonly finish: () => unknown }) {
  return (
    <Card title="Your order was interrupted">
      <CheckoutGoods checkout={checkout} />
      <Notice tone="warning">
        You may already have paid, but the maker still needs your address. Finishing never charges you twice.
        If you discard this checkout instead, cancel the order under <a href="/orders">Orders</a>.
      </Notice>
      <div class="row">
        <Button variant="primary" onClick={finish}>
          Finish the order
        </Button>
        <Button onClick={deleteCheckout}>Discard</Button>
      </div>
    </Card>
  );
}

/** The chosen maker's price as it is now, from proven records. */
async function currentPrice(client: TaskClient, checkout: Checkout): Promise<MakerQuote> {
  const { goods, card, material, colour, quantity, address } = checkout;
  const [market, { part }] = await Promise.all([
    Market.ofCard(client, card),
    goods.kind === "design" ? designGoods(client, goods.version) : { part: { size: goods.size } },
  ]);
  const choice = { material, colour, quantity, country: address.country };
  const [price] = await market.quotes(part, choice);
  if (price === undefined) throw noQuoteError(market.obstacle(part, choice), choice, "this maker");
  return price;
}

/** How much more the buyer needs. Undefined for a visitor, and while there is no price. */
function useMissingFunds(price: MakerQuote | undefined): Load<number | undefined> {
  const account = useMe()?.id;
  const read = async (client: TaskClient) => {
    if (account === undefined || price === undefined) return undefined;
    const balance = await client.get(balances, { account, currency: price.currency });
    return Math.max(0, price.dueNow - (balance?.free ?? 0));
  };
  return useLiveRead(read, [price?.dueNow, price?.currency]);
}

/** A new customer continues to the transfer without a click. It is not page state, which signing in resets. */
const hasJustSignedUp = signal(false);

function CheckoutForm({ checkout, place }: CheckoutProps & { readonly place: PlaceOrder }) {
  const { address, ticket } = checkout;
  const act = useAction();
  const isStaff = useWorkplace() !== undefined;
  const [hasSaveFailed, setSaveFailed] = useState(false);
  const isSignedIn = useMe() !== undefined;
  const addressForm = useRef<HTMLFormElement>(null);
  const load = useRead((client) => currentPrice(client, checkout), [address.country]);
  const price = valueOfLoad(load);
  const missing = useMissingFunds(price);
  const submit = async (): Promise<void> => {
    if (price === undefined || addressForm.current?.reportValidity() !== true) return;
    const { dueNow: maxDueNow, currency, card } = price;
    await place({ address, maxDueNow, currency, revision: card.revision });
    load.reload();
  };
  const save = async (): Promise<void> => {
    hasJustSignedUp.value = false;
    if (price === undefined || addressForm.current?.reportValidity() !== true) return;
    const run = (client: TaskClient) => saveForOtherDevices(client, checkout, price);
    await act({ title: "Saving your order", success: "Your order is saved.", isApproved: true, run });
    setSaveFailed(savedCheckout.peek()?.ticket === undefined);
  };
  // A company's mailbox holds no secrets for its staff. A failure to save must not prevent paying.
  const mustSave = ticket === undefined && !isStaff && !hasSaveFailed && (valueOfLoad(missing) ?? 0) > 0;
  useEffect(() => void (mustSave && hasJustSignedUp.peek() && save()), [mustSave]);
  // The buyer of a saved order has transferred the money for it, at the price that this page still shows.
  const wasAwaitingTransfer = useRef(false);
  const missingAmount = valueOfLoad(missing);
  useEffect(() => {
    if (missingAmount === undefined) return;
    if (wasAwaitingTransfer.current && ticket !== undefined && missingAmount === 0) void submit();
    wasAwaitingTransfer.current = missingAmount > 0;
  }, [missingAmount]);
  useEffect(() => {
    // On a phone, scrolling to the field would skip the price.
    addressForm.current?.querySelector<HTMLElement>("input:invalid")?.focus({ preventScroll: true });
  }, []);
  const discard = () =>
    ticket
      ? act({ ...ticketCancellation(checkout, "Discard your saved order"), onDone: deleteCheckout })
      : deleteCheckout();
  return (
    <div class="with-aside checkout">
      <Card
        title="Your order"
        actions={
          <Button small variant="quiet" onClick={discard}>
            Discard
          </Button>
        }
      >
        <CheckoutGoods checkout={checkout} />
        <Loaded load={load}>{(it) => <CheckoutPrice price={it} />}</Loaded>
      </Card>
      <div class="stack">
        <Card
          title="Delivery address"
          description="It is encrypted, so that only you and the maker can read it."
          actions={
            ticket && (
              <ActionButton small {...ticketCancellation(checkout, "Change the address")}>
                Change
              </ActionButton>
            )
          }
        >
          <form ref={addressForm} class="stack" onSubmit={(event) => event.preventDefault()}>
            {ticket ? (
              <address>
                {addressLines(address).map((it) => (
                  <div dir="auto">{it}</div>
                ))}
              </address>
            ) : (
              <AddressFields checkout={checkout} />
            )}
          </form>
        </Card>
        {!isSignedIn && (
          <Card
            title="Your account"
            description={
              <>
                Already have one? <a href={signInLink()}>Sign in</a>
              </>
            }
          >
            <SignUp
              name={address.name}
              country={address.country}
              onDone={() => {
                hasJustSignedUp.value = true;
              }}
            />
          </Card>
        )}
        <Card title="Payment">
          {mustSave ? (
            <Button variant="primary" onClick={save}>
              Pay by bank transfer
            </Button>
          ) : (
            <>
              <Payment price={price} missing={missing} isSaved={ticket !== undefined} />
              <Button variant="primary" disabled={valueOfLoad(missing) !== 0} onClick={submit}>
                Place order
              </Button>
            </>
          )}
          {price && <p class="muted small">{purchaseTerms(price.card).join(" ")}</p>}
        </Card>
      </div>
    </div>
  );
}

function AddressFields({ checkout }: CheckoutProps) {
  const { address } = checkout;
  const bind = (name: keyof Checkout["address"]) => ({
    value: address[name],
    onChange: (value: string) => void updateCheckout(checkout, { address: { ...address, [name]: value } }),
  });
  const changeCountry = (country: string): void => {
    setDestination(country);
    bind("country").onChange(country);
  };
  return (
    <>
      <TextField label="Full name" autoComplete="shipping name" required {...bind("name")} />
      <TextField label="Street address" autoComplete="shipping address-line1" required {...bind("street")} />
      <div class="shop-options">
        <TextField label="Postcode" autoComplete="shipping postal-code" {...bind("postcode")} />
        <TextField label="Town" autoComplete="shipping address-level2" required {...bind("town")} />
      </div>
      <Select
        label="Country"
        options={useMemo(countryOptions, [])}
        value={address.country}
        onChange={changeCountry}
      />
    </>
  );
}

interface PaymentProps {
  readonly isSaved: boolean;
  readonly price: MakerQuote | undefined;
  readonly missing: Load<number | undefined>;
}

function Payment({ price, missing, isSaved }: PaymentProps) {
  if (useMe() === undefined) return <p class="muted">You pay by bank transfer, once you have an account.</p>;
  if (price === undefined) return null;
  const { currency, dueNow } = price;
  return (
    <Loaded load={missing}>
      {(amount = 0) =>
        amount > 0 ? (
          <>
            {amount < dueNow && (
              <p>
                You have <Money amount={dueNow - amount} currency={currency} /> in your balance. Transfer the
                remaining{" "}
                <strong>
                  <Money amount={amount} currency={currency} />
                </strong>
                .
              </p>
            )}
            <PayIn currency={currency} amount={amount} onFunded={missing.reload} />
            <p class="muted small">
              {isSaved
                ? "When the money arrives, this page continues with your order. You also get a link to place it on any device: in your inbox, and by email if you have emails turned on."
                : "This browser keeps your checkout. Come back and place the order once the money has arrived."}
            </p>
          </>
        ) : (
          <p class="with-icon">
            <CircleCheck size={18} />
            <span>
              You pay <Money amount={dueNow} currency={currency} /> from your balance.
            </span>
          </p>
        )
      }
    </Loaded>
  );
}
