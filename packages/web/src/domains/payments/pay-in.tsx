import { qrPath } from "@touchmark/client/light";
import { balances } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { type PayInInstructions, readPayInInstructions } from "@touchmark/tasks/internal/payments";
import { ExternalLink, ShieldCheck } from "lucide-preact";
import { useEffect, useRef } from "preact/hooks";
import { Read, useLiveRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { Money } from "../../records/money.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { Details } from "../../ui/details.tsx";
import { Notice } from "../../ui/notice.tsx";
import { useBankActivity } from "./bank-activity.ts";
import "./payments.css";

interface PayInProps {
  readonly currency: string;
  /** How much to transfer, in minor units. Without it, the user chooses the amount. */
  readonly amount?: number | undefined;
  /** Called when the verified balance has grown by `amount` or, without one, at all. */
  readonly onFunded?: (() => void) | undefined;
}

function QrCode({ text }: { readonly text: string }) {
  const { path, size } = qrPath(text);
  return (
    <figure class="pay-in-qr">
      <svg viewBox={`0 0 ${size} ${size}`} role="img" aria-label="QR code of this transfer">
        <rect width={size} height={size} fill="#fff" />
        <path d={path} fill="#000" shape-rendering="crispEdges" />
      </svg>
      <figcaption class="muted small">Scan in a banking app</figcaption>
    </figure>
  );
}

function Instructions({
  currency,
  details,
}: {
  readonly currency: string;
  readonly details: PayInInstructions;
}) {
  const { holder, iban, bic, reference, amount, epcQr, testBank } = details;
  const query = new URLSearchParams({ reference, ...(amount !== undefined && { amount }) });
  return (
    <>
      {testBank !== undefined && (
        <Notice tone="warning" title="This is a test network. Do not send real money.">
          <a class="button button-primary" href={`${testBank}/?${query}`} target="_blank" rel="noreferrer">
            <ExternalLink size={16} />
            Pay at the test bank
          </a>
        </Notice>
      )}
      <div class="pay-in-details">
        <Details
          items={[
            ["Amount", amount && <Copyable text={amount} shown={`${amount} ${currency}`} />],
            ["Recipient", <Copyable text={holder} />],
            ["IBAN", <Copyable text={iban} />],
            ["BIC", bic && <Copyable text={bic} />],
            ["Reference", <Copyable text={reference} />],
          ]}
        />
        {epcQr !== undefined && <QrCode text={epcQr} />}
      </div>
      <p class="muted small">
        <ShieldCheck size={13} /> These details are verified. Include the reference, so that the money reaches
        your balance.
      </p>
    </>
  );
}

async function readFree(client: TaskClient, currency: string): Promise<number> {
  return (await client.get(balances, { account: await client.me(), currency }))?.free ?? 0;
}

function Progress({ currency, amount, onFunded }: PayInProps) {
  const free = valueOfLoad(useLiveRead((client) => readFree(client, currency), [currency]));
  const incoming = valueOfLoad(useBankActivity(currency, free))?.incoming ?? [];
  const atFirst = useRef<number | undefined>(undefined);
  atFirst.current ??= free;
  const arrived = (free ?? 0) - (atFirst.current ?? 0);
  const isFunded = arrived > 0 && arrived >= (amount ?? 0);
  useEffect(() => {
    if (isFunded) onFunded?.();
  }, [isFunded]);
  const money = (it: number) => <Money amount={it} currency={currency} />;
  return (
    <div role="status">
      {incoming.length > 0 ? (
        <Notice>
          Your transfer of {money(incoming.reduce((sum: number, it) => sum + it, 0))} is on its way.
        </Notice>
      ) : arrived > 0 ? (
        <Notice tone="success">{money(arrived)} has arrived.</Notice>
      ) : (
        <Notice tone="neutral">
          Waiting for your transfer. It can take a working day, and you can close this page meanwhile.
        </Notice>
      )}
    </div>
  );
}

/** Shows the signed-in participant's verified bank details, and notices when the money arrives. */
export function PayIn({ currency, amount, onFunded }: PayInProps) {
  return (
    <div class="stack pay-in">
      <Progress key={`${currency} ${amount}`} currency={currency} amount={amount} onFunded={onFunded} />
      <Read read={(client) => readPayInInstructions(client, currency, amount)} inputs={[currency, amount]}>
        {(details) => <Instructions currency={currency} details={details} />}
      </Read>
    </div>
  );
}
