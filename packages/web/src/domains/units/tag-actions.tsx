/** N-614: activates an NFC seal, or confirms its receipt, with a tap. */

import { ignoreDenial } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { orders, units } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { activateByTap, receiveByTap } from "@touchmark/tasks/units";
import { Nfc } from "lucide-preact";
import { useState } from "preact/hooks";
import { Read } from "../../account/reads.tsx";
import { openPage } from "../../network/address.ts";
import { reserveNextTap, tapInAddress } from "../../network/tap-address.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Notice } from "../../ui/notice.tsx";

interface TagProps {
  readonly seal: Id<"seal">;
  readonly unit: Id<"unit">;
}

export function TagActions({ status, ...tag }: TagProps & { readonly status: "BOUND" | "ACTIVE" }) {
  return status === "BOUND" ? <Activation {...tag} /> : <Receipt {...tag} />;
}

function Activation({ seal }: TagProps) {
  const url = tapInAddress();
  if (url === undefined) {
    return <Notice title="This seal is not activated">Tap the tag, and choose Activate the seal.</Notice>;
  }
  return (
    <Card title="Activate the seal" description="Confirm that the tag that you tapped is on this unit.">
      <div>
        <TaskButton
          variant="primary"
          icon={Nfc}
          task={activateByTap}
          fixed={{ tap: url }}
          provide={() => ({ seal })}
          onDone={() => openPage(`/units/passport/${idToText("seal", seal)}`)}
        />
      </div>
    </Card>
  );
}

/** The order under which the signed-in participant is receiving the unit. */
async function readArrival(client: TaskClient, unit: Id<"unit">) {
  const id = (await client.get(units, unit).catch(ignoreDenial))?.order;
  const order = id && (await client.get(orders, id).catch(ignoreDenial));
  const isArriving = order?.shippedAt !== undefined && order.until !== undefined;
  if (id === undefined || !isArriving || !equalBytes(order.terms.buyer, await client.me())) {
    return { href: undefined, isAccepted: false };
  }
  return {
    href: `/orders/${idToText("ordr", id)}`,
    isAccepted: order.received.some((it) => equalBytes(it, unit)),
  };
}

function Receipt({ seal, unit }: TagProps) {
  return (
    <Read live read={(client) => readArrival(client, unit)} inputs={[idToText("unit", unit)]}>
      {({ href, isAccepted }) => {
        if (href === undefined) return <Notice>You have no receipt to confirm for this unit.</Notice>;
        if (isAccepted) return <ReceiptTap seal={seal} orderHref={href} />;
        return (
          <Card
            title="Take custody first"
            description="Check the tag with a tap. Then take custody only on the order's page, and return here."
          >
            <div>
              <ButtonLink href={href}>Open the order</ButtonLink>
            </div>
          </Card>
        );
      }}
    </Read>
  );
}

function ReceiptTap({ seal, orderHref }: { readonly seal: Id<"seal">; readonly orderHref: string }) {
  const url = tapInAddress();
  const [isWaiting, setWaiting] = useState(false);
  const reserve = (): void => {
    reserveNextTap(seal);
    setWaiting(true);
  };
  return (
    <Card title="Confirm receipt" description="The tap of the order's last seal releases the payment.">
      {isWaiting && <Notice title="Tap the tag now">Open its link in this browser.</Notice>}
      <div class="row">
        {url !== undefined && !isWaiting && (
          <TaskButton
            variant="primary"
            icon={Nfc}
            task={receiveByTap}
            // The confirmation lists each warning.
            fixed={{ tap: url, acknowledgeWarnings: "true" }}
            provide={() => ({ seal })}
            onDone={() => openPage(orderHref)}
          />
        )}
        <Button onClick={reserve}>Use my next tap</Button>
      </div>
    </Card>
  );
}
