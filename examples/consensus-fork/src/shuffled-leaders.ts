/**
 * A complete fork in one file: Touchmark with another leader election. In the standard protocol, the validator
 * with the lowest key leads first in every epoch. Here, each epoch has its own order of leaders.
 */
import { type Election, RULES, type Rules } from "@touchmark/consensus";
import { compareBytes, concatBytes, must, portableHasher, u32ToBytes } from "@touchmark/core";

const election: Election = ({ epoch, keys, n }, view) => {
  const order = keys
    .map((key, index) => ({ index, rank: portableHasher.sha256(concatBytes(u32ToBytes(epoch), key)) }))
    .sort((a, b) => compareBytes(a.rank, b.rank));
  return must(order[view % n], "a validator").index;
};

export const rules: Rules = { ...RULES, election };
