import { formatMeasurement, quantityText } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import type { Found } from "@touchmark/tasks";
import {
  type HeldLot,
  type MissingPieces,
  quantityAtHand,
  quarantineLot,
  splitLot,
  writeOffLot,
} from "@touchmark/tasks/internal/production";
import { recordPath } from "../../records/record-link.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";

function Actions({ id, record }: Found<"lot", HeldLot>) {
  const lot = idToText("lot", id);
  const atHand = quantityAtHand(record);

  const { unaccounted = 0, unit } = record;
  const quantity = formatMeasurement(unaccounted, unit);
  const share = `how much of the missing ${quantityText(unaccounted, unit)}`;

  return (
    <div class="row">
      <TaskButton
        task={quarantineLot}
        purpose={{ title: "Record as found", summary: `Enter ${share} you have found` }}
        fixed={{ lot, isFound: "true", isSingleLot: "true", reason: "" }}
        initial={{ quantity }}
      />
      <TaskButton
        task={writeOffLot}
        purpose={{ title: "Write off as lost", summary: `Enter ${share} you no longer expect to find` }}
        fixed={{ lot, isMissing: "true" }}
        initial={{ quantity, reason: "Lost in transit" }}
      />
      {atHand > 0 && (
        <TaskButton task={splitLot} fixed={{ lot, quantities: formatMeasurement(atHand, record.unit) }}>
          Separate the {quantityText(atHand, record.unit)} at hand
        </TaskButton>
      )}
    </div>
  );
}

interface UnaccountedProps {
  readonly stock: readonly Found<"lot", HeldLot>[];
  readonly pieces: readonly MissingPieces[];
  readonly isMine: boolean;
}

/** The goods of a batch that receipts reported missing, and the ways to account for them. */
export function UnaccountedGoods({ stock, pieces, isMine }: UnaccountedProps) {
  const entries = stock.flatMap(({ id, record }) => {
    const { unaccounted, missingFrom, unit } = record;
    if (unaccounted === undefined || missingFrom === undefined) return [];
    const serials = pieces.find((it) => equalBytes(it.lot, id))?.serials;
    return [
      <div key={idToText("lot", id)} class="stack-tight">
        <p>
          {quantityText(unaccounted, unit)} did not arrive.{" "}
          <a href={recordPath(idToText("ship", missingFrom))}>See the shipment</a>
        </p>
        {serials && (
          <p class="small">
            Serial numbers: <bdi>{serials}</bdi>
          </p>
        )}
        {isMine && <Actions id={id} record={record} />}
      </div>,
    ];
  });
  if (entries.length === 0) return null;

  return (
    <Card
      title="Unaccounted for"
      description="These goods are not stock. If you find them, they enter your quarantine. If the receiver finds them, correct the shipment's receipt."
    >
      {entries}
    </Card>
  );
}
