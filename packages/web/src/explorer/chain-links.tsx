import { bytesToHex, type Nanos, type Txid } from "@touchmark/core";
import { validators } from "@touchmark/state";
import { useCached } from "../records/cache.ts";
import { ParticipantName } from "../records/links.tsx";
import { shortHex } from "../ui/hex.tsx";
import { LoadingText } from "../ui/states.tsx";
import { formatCount } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { formatExactTime } from "./format.ts";

export function blockPath(height: number): string {
  return `/explorer/blocks/${height}`;
}

export function transactionPath(txid: Txid): string {
  return `/explorer/transactions/${bytesToHex(txid)}`;
}

export function BlockLink({ height }: { readonly height: number }) {
  return (
    <a class="number" href={blockPath(height)} data-csv={height}>
      #{formatCount(height)}
    </a>
  );
}

/** The name of a validator's operator. A former validator has no record, so its key stands in. */
export function ValidatorName({ validator }: { readonly validator: Uint8Array }) {
  const hex = bytesToHex(validator);
  const load = useCached(`validator ${hex}`, (client) => client.get(validators, validator));
  if (load.status === "loading") return <LoadingText />;
  const operator = load.status === "done" ? load.value?.participant : undefined;
  return operator === undefined ? (
    <code data-csv={hex}>{shortHex(hex)}</code>
  ) : (
    <ParticipantName id={operator} />
  );
}

export function ExactTime({ value }: { readonly value: Nanos }) {
  return (
    <>
      {formatExactTime(value)}{" "}
      <span class="muted">
        (<Time relative value={value} />)
      </span>
    </>
  );
}
