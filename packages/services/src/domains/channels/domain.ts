import { channels } from "@touchmark/state";
import { rowRule } from "../../indexer/row-rule.ts";
import type { Domain } from "../domain.ts";
import { CHANNEL_INBOX } from "./inbox.ts";
import { CHANNEL_PAYMENTS } from "./payments.ts";

export const channelsDomain: Domain = {
  name: "channels",
  rows: [rowRule("chan", channels, ({ name }) => ({ name }))],
  inbox: CHANNEL_INBOX,
  payments: CHANNEL_PAYMENTS,
};
