/** The parts of an order's page that other domains fill. */
import type { Id } from "@touchmark/core";
import type { AnyTask } from "@touchmark/tasks";
import type { RecordView } from "../../declarations/record-view.ts";
import { ComponentSlot, Slot } from "../../declarations/slot.ts";
import type { OrderView } from "./order-view.ts";

/** They become buttons if they fit the order. */
export const ORDER_TASKS = new Slot<readonly AnyTask[]>();
/** Shown once the maker is committed to the order. */
export const ORDER_PROGRESS = new ComponentSlot<{ readonly order: Id<"ordr"> }>();
export const ORDER_PAYMENT = new ComponentSlot<{ readonly view: OrderView }>();
/** The first frame that is defined replaces the page. */
export const ORDER_FRAME = new Slot<(view: OrderView) => RecordView["frame"]>();
