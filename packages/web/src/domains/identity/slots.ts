/** The parts of a participant's page that other domains fill. */
import type { Id } from "@touchmark/core";
import { ComponentSlot } from "../../declarations/slot.ts";

/** Above the profile of a maker. */
export const MAKER_SUMMARY = new ComponentSlot<{ readonly maker: Id<"acct"> }>();
/** Below the summary, unless the maker is the visitor. */
export const MAKER_CONTACT = new ComponentSlot<{ readonly maker: Id<"acct"> }>();
/** Below the profile. */
export const PARTICIPANT_WORK = new ComponentSlot<{
  readonly id: Id<"acct">;
  readonly isDesigner: boolean;
}>();
