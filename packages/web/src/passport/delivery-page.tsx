/** OP-4: the page behind the link on a delivery note. It needs no account. */
import { LightApi } from "@touchmark/client";
import {
  LightClient,
  NodePassportSource,
  type ProvenDeliveredGoods,
  type ProvenDeliveryItem,
  readDelivery,
} from "@touchmark/client/light";
import { quantityText } from "@touchmark/client/text";
import { describeMark, quantityOutside } from "@touchmark/state";
import { network, nodeUrl } from "../network/network.ts";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Time } from "../ui/time.tsx";
import { Certificate } from "./certificates.tsx";
import { Party } from "./party.tsx";
import { Checking, UnreadableResult } from "./result.tsx";
import { useResolved } from "./use-resolved.ts";

const BACKLOG = "A recall is still spreading through the network. Check again shortly.";

function Warnings({ recalls, warnings }: ProvenDeliveredGoods) {
  return (
    <>
      {recalls.map(({ record, decision }) => (
        <Notice tone="danger" title={record.cause === "recall" ? "Recalled" : "Quality warning"}>
          <bdi>{describeMark(record, decision)}</bdi> (<Time value={record.openedAt} />)
          {record.cause === "recall" && <p>Stop using these goods, and contact the sender.</p>}
        </Notice>
      ))}
      {warnings.map((it) => (
        <Notice tone="warning" title="Warning">
          {it}
        </Notice>
      ))}
    </>
  );
}

function Item({ item }: { readonly item: ProvenDeliveryItem }) {
  const { title, number, quantity, returned, offered, certificates } = item;
  const amount = (value: number) => quantityText(value, item.unit);
  const left = quantityOutside(item);
  return (
    <Card title={`${amount(quantity)} of ${title}${number && `, batch ${number}`}`}>
      <div class="stack">
        <Warnings {...item} />
        {left < quantity && (
          <Notice tone="warning" title={`This page now covers ${amount(left)} of the ${amount(quantity)}`}>
            {returned > 0 && `The sender states that ${amount(returned)} came back or never left. `}
            {offered > 0 && `The sender has offered ${amount(offered)} to a member of the network. `}
            If you did not agree to this, contact the sender.
          </Notice>
        )}
        {left > 0 && certificates.map((it) => <Certificate {...it} />)}
        {certificates.length === 0 && <p class="muted small">These goods have no certificate.</p>}
      </div>
    </Card>
  );
}

function headingOf(items: readonly ProvenDeliveryItem[]): string {
  if (items.some((it) => it.recalls.some(({ record }) => record.cause === "recall"))) {
    return "This delivery has recalled goods";
  }
  const hasWarning = (it: ProvenDeliveryItem) =>
    it.recalls.length + it.warnings.length + it.returned + it.offered > 0 ||
    it.certificates.some(({ status }) => status === "REVOKED");
  return items.some(hasWarning) ? "This delivery has warnings" : "No recall has reached this delivery";
}

export function DeliveryPage({ link }: { readonly link: string }) {
  const state = useResolved(() => {
    document.title = "Delivery note";
    const api = new LightApi({ url: nodeUrl() });
    return readDelivery(new NodePassportSource(api, new LightClient(api, network().trusted)), link);
  }, [link]);
  if (state === undefined) return <Checking />;
  if (state.status === "failed") return <UnreadableResult error={state.error} />;
  const delivery = state.value;
  if (delivery.status === "replaced") {
    return (
      <div class="stack passport-page">
        <h1>The sender has replaced this link</h1>
        <p>
          Any recalls and warnings of your goods still appear here. For the delivery note, ask the sender for
          the current link.
        </p>
        {delivery.hasBacklog && <p>{BACKLOG}</p>}
        {delivery.items
          .filter((it) => it.recalls.length + it.warnings.length > 0)
          .map((it) => (
            <Card title={`${it.title}${it.number && `, batch ${it.number}`}`}>
              <div class="stack">
                <Warnings {...it} />
              </div>
            </Card>
          ))}
      </div>
    );
  }
  if (delivery.status === "unknown") {
    return (
      <Card>
        <h1>No delivery has this link</h1>
        <p>This page cannot show recalls of your goods. Ask the sender for the current link.</p>
      </Card>
    );
  }
  const { note, items, sender, time, hasBacklog } = delivery;
  return (
    <div class="stack passport-page">
      <h1>{headingOf(items)}</h1>
      <p>
        <Party party={sender} /> sent delivery <bdi>{note.reference}</bdi> on <Time value={note.sentAt} />.{" "}
        {note.customerOrder && (
          <>
            Your order number is <bdi>{note.customerOrder}</bdi>.
          </>
        )}
      </p>
      {hasBacklog && <p>{BACKLOG}</p>}
      {items.map((item) => (
        <Item item={item} />
      ))}
      <p class="muted small">
        This browser verified the records against the validators' signatures of <Time value={time} />. It has
        not checked the goods.
      </p>
    </div>
  );
}
