import { Committee, message, type PeerKey } from "@touchmark/consensus";
import { compareBytes, decode, Epoch, Height, isRejection, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { FollowerNews } from "../../src/consensus/follower-news.ts";
import { keyOf } from "../p2p/nodes.ts";
import { checkpointOf } from "../storage/wal/records.ts";

const KEYS = [1, 2, 3, 4].map(keyOf).sort(compareBytes);
const [FOLLOWER, MEMBERS] = [keyOf(9), KEYS];
const RECORD = checkpointOf(7);
const FINALITY = must(RECORD.kind === "checkpoint" ? RECORD.checkpoint.finality : undefined, "a certificate");

/** Who of the four tells the follower of a height. */
function tellers(height: number): readonly number[] {
  return MEMBERS.flatMap((own, i) => {
    const told: PeerKey[] = [];
    const news = new FollowerNews({
      own,
      book: { newest: new Committee(Epoch.of(0), MEMBERS), others: MEMBERS.filter((it) => it !== own) },
      peers: () => [...MEMBERS.filter((it) => it !== own), FOLLOWER],
      send: (to, bytes) => {
        const said = decode(message, bytes);
        if (!isRejection(said) && said.kind === "finality") told.push(to);
      },
    });
    news.final(Height.of(height), FINALITY);
    return told.length === 1 && told[0] === FOLLOWER ? [i] : [];
  });
}

test("N-65 f + 1 validators tell a follower of each final height, at each height others", () => {
  expect([8, 9, 10, 11].map(tellers)).toEqual([
    [0, 1],
    [0, 3],
    [2, 3],
    [1, 2],
  ]);
});
