import type { Receivable } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { ComponentSlot } from "../../declarations/slot.ts";

/** Buttons on a receivable's card, on the page of its invoice. */
export const RECEIVABLE_ACTIONS = new ComponentSlot<Found<"rcv", Receivable>>();
