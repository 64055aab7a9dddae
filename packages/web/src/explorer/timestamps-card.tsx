/** O-1: each validator's timestamp for a transaction, on a time axis around the consensus timestamp. */

import type { TransactionResponse } from "@touchmark/api";
import { bytesToHex, type Nanos } from "@touchmark/core";
import { Clock } from "lucide-preact";
import { Card } from "../ui/card.tsx";
import { Empty } from "../ui/states.tsx";
import { ValidatorName } from "./chain-links.tsx";
import { formatExactTime, formatOffset } from "./format.ts";
import { ProofBadge } from "./status-badge.tsx";
import { type TimeAxis, timeAxisOf } from "./time-axis.ts";
import "./timestamps-card.css";

type Timestamps = TransactionResponse["timestamps"];

interface TimestampsProps {
  readonly timestamps: Timestamps;
  /** The proven time. Undefined while the transaction is in no block. */
  readonly consensus: Nanos | undefined;
}

const RANKS = ["earliest", "second earliest", "third earliest"];

function explanationOf({ timestamps, consensus }: TimestampsProps): string {
  if (consensus === undefined) {
    return "Each validator records when it receives a transaction. There is no consensus timestamp until the transaction is in a block, so the axis starts at the earliest one.";
  }
  const rank = timestamps.findIndex((it) => it.timestamp === consensus);
  if (rank < 0) {
    return "Each validator records when it receives a transaction. The consensus timestamp is none of those shown here: the ledger moves a time forward if an earlier transaction or block already has it.";
  }
  const reason =
    rank === 0
      ? "because a network of fewer than four validators tolerates no faulty one"
      : "so that dishonest validators, if fewer than a third, cannot move it outside the honest ones' range";
  return `Each validator records when it receives a transaction, and the ${RANKS[rank] ?? `${rank + 1}th earliest`} of these times becomes the consensus timestamp, ${reason}.`;
}

function AxisLabels({ axis }: { readonly axis: TimeAxis }) {
  return (
    <div class="timestamp-row" aria-hidden="true">
      <div class="timestamp-axis">
        {axis.ticks.map((tick) => (
          <span style={{ left: `${axis.percentOf(tick)}%` }}>{formatOffset(tick)}</span>
        ))}
      </div>
    </div>
  );
}

function Plot({ timestamps, consensus }: TimestampsProps) {
  const origin = consensus ?? timestamps[0]?.timestamp ?? 0n;
  const rows = timestamps.map((it) => ({ ...it, offset: Number(it.timestamp - origin) }));
  const axis = timeAxisOf(rows.map((it) => it.offset));
  const left = (offset: number) => ({ left: `${axis.percentOf(offset)}%` });
  return (
    <div class="timestamps">
      {consensus !== undefined && (
        <p class="timestamp-key small">
          <strong>Consensus timestamp</strong> <span class="number">{formatExactTime(consensus)}</span>
        </p>
      )}
      <ol aria-label="Validators' timestamps, earliest first">
        {rows.map(({ lane, timestamp, offset }) => (
          <li
            key={bytesToHex(lane)}
            class={timestamp === consensus ? "timestamp-row is-consensus" : "timestamp-row"}
          >
            <span class="timestamp-name">
              <ValidatorName validator={lane} />
            </span>
            <div class="timestamp-track" aria-hidden="true">
              {consensus !== undefined && <span class="timestamp-line" style={left(0)} />}
              <span class="timestamp-dot" style={left(offset)} title={formatExactTime(timestamp)} />
            </div>
            <span class="timestamp-offset number">
              {timestamp === consensus ? "Consensus" : formatOffset(offset)}
            </span>
          </li>
        ))}
      </ol>
      <AxisLabels axis={axis} />
    </div>
  );
}

export function TimestampsCard(props: TimestampsProps) {
  return (
    <Card title="Validators' timestamps" actions={<ProofBadge isProven={false} />}>
      {props.timestamps.length === 0 ? (
        <Empty icon={Clock} title="This node has no timestamps for the transaction">
          A node stores them a moment after their block, unless its archive is turned off or has been pruned.
        </Empty>
      ) : (
        <>
          <p class="muted small">{explanationOf(props)}</p>
          <Plot {...props} />
        </>
      )}
    </Card>
  );
}
