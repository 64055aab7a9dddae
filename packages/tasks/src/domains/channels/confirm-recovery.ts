/** K-7: a member's confirmation that its channel may follow a recovery of the main chain. */

import { InputError, op } from "@touchmark/client";
import { PORTABLE_CRYPTO } from "@touchmark/client/light";
import { finalDigest } from "@touchmark/consensus";
import { bytesToHex, type Id, utf8ToBytes } from "@touchmark/core";
import { channelAnchors } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { storageName } from "../../runtime/run.ts";
import { AnchoredSet } from "./anchored-set.ts";
import { type ChannelClients, channelClientOf, channelField, clientsOf } from "./channel-field.ts";
import { NodeChain } from "./node-chain.ts";
import { proveHead } from "./relay-chain.ts";

async function readAnchor(channel: TaskClient, id: Id<"chan">) {
  const anchor = await channel.get(channelAnchors, id);
  if (anchor === undefined) throw channel.light.unproven("the channel has no anchor");
  return anchor;
}

/** The recovery that the channel is waiting for, and the validator set changes before it. */
async function findRecovery({ main, channel }: ChannelClients, id: Id<"chan">, fingerprint: string) {
  const chain = new NodeChain(main);
  const { certificate: head } = await proveHead(chain);
  const set = new AnchoredSet(await readAnchor(channel, id), main.options.crypto ?? PORTABLE_CRYPTO);
  const earlier = await set.follow(chain, head.epoch);

  const { recovery } = set;
  if (recovery === undefined) {
    throw new InputError("the channel is not waiting for a recovery", "There is nothing to confirm.");
  }

  const { certificate } = recovery;
  if (bytesToHex(finalDigest(main.light.chain, certificate)) !== fingerprint.toLowerCase()) {
    throw new InputError(
      `the main chain's manifest at height ${certificate.height} has another fingerprint`,
      "Check the fingerprint with the main chain's operators. Do not confirm a recovery that they do not know.",
    );
  }
  return { earlier, recovery };
}

export const confirmRecovery = task({
  name: "channel.confirm-recovery",
  localReason: "channel",
  operations: ["channel.anchor"],
  title: "Confirm a recovery",
  summary: "Let a channel follow a recovery of the main chain",
  details:
    "After the main chain has been restarted from a recovery manifest, deposits and withdrawals stay paused until more than two thirds of the members confirm. First check that your last transfers are on the main chain.",
  examples: ["supply 5f0c… --as mia"],
  input: {
    channel: channelField(["OPEN", "CLOSING"]),
    fingerprint: field
      .text("Fingerprint", "The manifest's fingerprint, which you must get from the main chain's operators")
      .positional(),
  },
  signsOn: (client, { channel }) => channelClientOf(client, channel),
  async execute(channel, { channel: id, fingerprint }, run) {
    const find = async () => findRecovery(await clientsOf(channel, id), id, fingerprint);
    // The last confirmation ends the wait, so a resumed run could not find the recovery again.
    const saved = await run.remember("recovery", async () => {
      const { height, epoch } = (await find()).recovery.certificate;
      return utf8ToBytes(`${height} ${epoch}`);
    });
    await run.submit("confirm", async () => {
      const { earlier, recovery } = await find();
      for (const changes of earlier) {
        await run.submit(`changes ${storageName(changes)}`, () =>
          op("channel.anchor", { channel: id, update: { kind: "changes", changes } }),
        );
      }
      return op("channel.anchor", { channel: id, update: { kind: "changes", changes: [recovery] } });
    });
    const [height, epoch] = new TextDecoder().decode(saved).split(" ");
    return { height: Number(height), isFollowed: (await readAnchor(channel, id)).epoch > Number(epoch) };
  },
  report: ({ result: { height, isFollowed } }) =>
    `Confirmed the recovery at height ${height}. Transfers resume${isFollowed ? "" : " once more members have confirmed it"}.`,
  output: (out) => ({ isFollowed: out.flag("Is followed", (it) => it.result.isFollowed) }),
});
