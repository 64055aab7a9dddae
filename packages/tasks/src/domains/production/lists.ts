import type { Warning } from "@touchmark/api";
import { idFromText, idToText, isRejection, type Nanos } from "@touchmark/core";
import { jobs, type Lot, lots, machines } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import type { Badges } from "../../declarations/output.ts";
import { type ShownState, shownState, stateRule, statusRule } from "../../declarations/state-rule.ts";
import { WARNING_LABELS } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type HeldLot, withUnaccounted } from "./whole-batch.ts";

export const jobState = statusRule(jobs, {
  OPEN: ["Not started", "warning"],
  RUNNING: ["Running", "info"],
  COMPLETED: ["Completed", "success"],
  ABORTED: ["Aborted", "neutral"],
});

export const jobList = entityList(jobs, {
  title: "Jobs",
  description: "What your machines make, for orders, for stock and as tests.",
  roles: { maker: "Yours" },
  statuses: { any: "Any status", "OPEN,RUNNING": "Open", COMPLETED: "Completed", ABORTED: "Aborted" },
  columns: (out) => ({
    design: out.reference("Job", "vers", (it) => it.record.version).only("web"),
    part: out.reference("Part", "vers", (it) => it.record.version).only("text"),
    type: out.text("Type", (it) => it.record.type).only("text"),
    maker: out.participant("Maker", (it) => it.record.maker).only("text"),
    machine: out
      .reference("Machine", "mach", (it) => it.record.machine)
      .wide()
      .only("web"),
    due: out.time("Due", (it) => it.record.dueBy).wide(),
    status: out
      .state(jobState, (it) => it.record)
      .note(({ record }) => `${record.made} of ${record.quantity} made`),
  }),
});

export const machineState = statusRule(machines, {
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "warning"],
  RETIRED: ["Retired", "warning"],
});

export const machineList = entityList(machines, {
  title: "Machines",
  description:
    "Each machine signs its own work. Your account keeps an encrypted copy of a key that you create here.",
  roles: { "owner,offer": "All", offer: "Offered to you" },
  statuses: {
    "ACTIVE,SUSPENDED": "Current",
    SUSPENDED: "Suspended",
    RETIRED: "Retired",
    any: "Any status",
  },
  columns: (out) => ({
    serial: out.text("Machine", (it) => it.record.serial),
    model: out.text("Model", (it) => it.record.model).only("text"),
    capabilities: out
      .text("Capabilities", ({ record }) =>
        record.tags.map((it) => it.replace(/^(?:process|material):/, "")).join(", "),
      )
      .wide(),
    region: out.text("Region", (it) => it.record.region).wide(),
    status: out.state(machineState, (it) => it.record),
    owner: out.participant("Owner", (it) => it.record.owner).only("text"),
  }),
});

const LOT_STATUSES: Badges<Lot["status"] | "REVERSED" | "UNACCOUNTED"> = {
  OPEN: ["In stock", "success"],
  IN_TRANSIT: ["In transit", "info"],
  QUARANTINED: ["In quarantine", "warning"],
  BLOCKED: ["Blocked", "danger"],
  UNACCOUNTED: ["Unaccounted for", "danger"],
  EXHAUSTED: ["None left", "neutral"],
  REVERSED: ["Reversed", "neutral"],
  WITHDRAWN: ["Cancelled", "neutral"],
};

export function isAllMissing(lot: HeldLot): boolean {
  return lot.unaccounted !== undefined && quantityAtHand(lot) === 0;
}

export function shownLotStatus(lot: HeldLot): keyof typeof LOT_STATUSES {
  if (isAllMissing(lot)) return "UNACCOUNTED";

  const { status, reversed, consumed } = lot;
  return status === "EXHAUSTED" && reversed !== undefined && consumed === 0 ? "REVERSED" : status;
}

function isExpired({ bestBefore }: Pick<Lot, "bestBefore">, now: Nanos): boolean {
  return bestBefore !== undefined && bestBefore <= now;
}

async function readLotState(client: TaskClient, record: Lot, text = ""): Promise<ShownState> {
  const id = idFromText("lot", text);
  const held = isRejection(id) ? [] : await withUnaccounted(client, [{ id, record }]);
  return lotState.of(held[0]?.record ?? record);
}

export const lotState = stateRule(lots, {
  badges: LOT_STATUSES,
  status: shownLotStatus,
  read: readLotState,
  exception(lot: HeldLot, now) {
    if (lot.isUnchecked) return ["Possibly missing", "warning"];
    return lot.status === "OPEN" && isExpired(lot, now) ? ["Expired", "warning"] : undefined;
  },
});

export const BATCH_STATUSES = { ...LOT_STATUSES, MIXED: ["Partly on hold", "warning"] } as const;

/** What is left of a lot, without the goods that a receipt reported missing. */
export function quantityAtHand({ left, unaccounted }: Pick<HeldLot, "left" | "unaccounted">): number {
  return left - (unaccounted ?? 0);
}

/** The sums of a batch's lots in stock. `held` is in quarantine or blocked. `left` excludes `unaccounted`. */
export function totalsOf(all: readonly Pick<HeldLot, "status" | "left" | "reserved" | "unaccounted">[]) {
  const unaccounted = all.reduce((total, it) => total + (it.unaccounted ?? 0), 0);
  const stock = all
    .map((it) => ({ ...it, left: quantityAtHand(it) }))
    .filter((it) => it.left > 0 || it.unaccounted === undefined);

  const sum = (name: "left" | "reserved", ...statuses: readonly Lot["status"][]) =>
    stock.reduce(
      (total, it) => total + (statuses.length === 0 || statuses.includes(it.status) ? it[name] : 0),
      0,
    );
  const onSite = (["BLOCKED", "QUARANTINED", "OPEN"] as const).filter((it) => sum("left", it) > 0);
  const isMixed = onSite.length > 1 && onSite.includes("OPEN");
  const withoutStock = unaccounted > 0 ? "UNACCOUNTED" : "EXHAUSTED";
  const status: keyof typeof BATCH_STATUSES = isMixed
    ? "MIXED"
    : (onSite[0] ?? stock[0]?.status ?? withoutStock);
  const held = sum("left", "QUARANTINED", "BLOCKED");
  const inTransit = sum("left", "IN_TRANSIT");
  return { status, left: sum("left"), reserved: sum("reserved"), held, inTransit, unaccounted };
}

/** The state of a batch's lots together. One expired lot makes the stock expired. */
export function batchState(stock: readonly Lot[]): ShownState {
  const { status } = totalsOf(stock);
  const exception = stock.map(lotState.of).find((it) => it.status === status && it.isException);
  return exception ?? shownState(BATCH_STATUSES, status);
}

/** Why a lot may be unfit for use whatever its status, such as "Recalled". */
export function lotCautions(
  lot: Pick<Lot, "bestBefore">,
  warnings: readonly Warning[],
  now: Nanos,
): readonly string[] {
  const labels = new Set(warnings.map((it) => WARNING_LABELS[it.kind]));
  if (isExpired(lot, now)) labels.add("Expired");
  return [...labels];
}

export const lotList = entityList(lots, {
  title: "Lots",
  description: "Your lots of material and batches of parts.",
  roles: { owner: "Owned by you", maker: "Made by you" },
  statuses: {
    "OPEN,IN_TRANSIT,QUARANTINED,BLOCKED": "Current",
    OPEN: "Available",
    IN_TRANSIT: "In transit",
    QUARANTINED: "In quarantine",
    BLOCKED: "Blocked",
    EXHAUSTED: "None left",
    any: "Any status",
  },
  columns: (out) => ({
    name: out.text("Lot", (it) => it.record.class),
    quantity: out.quantity("Quantity", ({ record }) => [record.left, record.unit]),
    status: out.state(
      lotState,
      (it) => it.record,
      (it) => idToText("lot", it.id),
    ),
    owner: out.participant("Owner", (it) => it.record.owner).only("text"),
    origin: out
      .text("Origin", (it) => it.record.programme && "Certified programme")
      .optional()
      .wide(),
    registered: out.time("Registered", (it) => it.record.registeredAt).wide(),
  }),
});
