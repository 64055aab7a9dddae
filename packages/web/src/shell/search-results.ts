/** The records and serial numbers that the search dialog offers. */
import type { SerialItem } from "@touchmark/api";
import {
  findOutsideDelivery,
  findSerials,
  serialReference,
  type TaskClient,
} from "@touchmark/tasks/internal";
import { type PickerOption, searchOptions } from "@touchmark/tasks/internal/forms";
import { describeSerialStatus, nameSerials } from "@touchmark/tasks/internal/production";
import { recordKindOf } from "../records/record-kind.ts";
import { despatchPath, recordPath, serialPath } from "../records/record-link.tsx";
import { capitalize } from "../ui/text.ts";

/** The search repeats while the user types. The page of a serial number searches further. */
const SERIAL_PAGES_MAX = 1;

async function serialOptions(
  client: TaskClient,
  items: readonly SerialItem[],
): Promise<readonly PickerOption[]> {
  if (items.length === 0) return [];
  return (await nameSerials(client, items)).map((it) => ({
    value: serialPath(serialReference(it)),
    label: it.serial,
    detail: ["Serial number", it.item, describeSerialStatus(it)].join(" · "),
  }));
}

/** Each value is the address of a page. */
export async function findRecords(client: TaskClient, typed: string): Promise<readonly PickerOption[]> {
  const text = typed.trim();
  const [records, { items, isComplete }, delivery] = await Promise.all([
    searchOptions(client, text),
    findSerials(client, text, SERIAL_PAGES_MAX),
    findOutsideDelivery(client, text),
  ]);
  return [
    ...(await serialOptions(client, items)),
    ...(delivery
      ? [{ value: despatchPath(text), label: text, detail: "Shipment to an outside partner" }]
      : []),
    ...records
      .filter(({ value }) => !items.some((it) => it.position === undefined && it.record === value))
      .map(({ value, label, detail }) => ({
        value: recordPath(value),
        label,
        detail: [capitalize(recordKindOf(value)), detail].filter(Boolean).join(" · "),
      })),
    ...(isComplete ? [] : [{ value: serialPath(text), label: `Search all serial numbers for ${text}` }]),
  ];
}
