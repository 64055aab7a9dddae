import { deleteCheckout, savedCheckout } from "../../account/saved-checkout.ts";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Notice } from "../../ui/notice.tsx";

/** Offers to continue a checkout that this browser has saved. */
export function ResumeNotice() {
  const checkout = savedCheckout.value;
  if (checkout === undefined) return null;
  return (
    <Notice>
      <div class="row-between">
        <span>
          You have not finished ordering{" "}
          <strong>
            <bdi>{checkout.goods.title}</bdi>
          </strong>
          .
        </span>
        <span class="row">
          <ButtonLink small href="/checkout">
            Continue to checkout
          </ButtonLink>
          {/* After an attempt or with a ticket, the checkout page must first find out whether the order was paid. */}
          {(checkout.attempt ?? checkout.ticket) === undefined && (
            <Button small variant="quiet" onClick={deleteCheckout}>
              Discard
            </Button>
          )}
        </span>
      </div>
    </Notice>
  );
}
