/** The smallest program that encodes and decodes a manufacturing proposal. It must not import the catalog. */
import { decode, encode, isRejection, Nanos, toId } from "@touchmark/core";
import { proposals } from "@touchmark/state";

const id = new Uint8Array(20);
const bytes = encode(proposals.value, {
  action: { kind: "recall.withdraw", recall: toId("rcll", id) },
  proposer: toId("acct", id),
  closesAt: Nanos.of(1n),
  executesAt: undefined,
  votes: [],
  membersFor: 0,
  membersAgainst: 0,
  status: "OPEN",
  openedAt: Nanos.of(1n),
});
const decoded = decode(proposals.value, bytes);

export const decodedKind = isRejection(decoded) ? decoded.code : decoded.action.kind;
