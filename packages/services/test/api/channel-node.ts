import { Api } from "@touchmark/client";
import { bytesToHex, DAY, Duration, Epoch, ID_BYTES, type Id, toId } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { type GenesisBody, ledgerSecretDigest, type Op, toLedgerSecret } from "@touchmark/state";
import { expect } from "vitest";
import { digestOf, genesisOf, keyOf, signerOf } from "../test-chain.ts";
import { startNode, type TestNode, type TestNodeOptions, txidOf } from "./node.ts";

export const CHANNEL_SECRET = toLedgerSecret(digestOf("secret"));

function mainAccountOf(name: string): Id<"acct"> {
  return toId("acct", digestOf(`account of ${name}`).slice(0, ID_BYTES));
}

/** The test chain as a channel, whose members are its four validators' operators. */
export function channelGenesis(changes: Partial<GenesisBody> = {}): Uint8Array {
  return genesisOf({
    secretDigest: ledgerSecretDigest(nativeHasher, "payments", CHANNEL_SECRET),
    channel: {
      main: {
        name: "main",
        genesis: digestOf("main"),
        epoch: Epoch.of(0),
        validators: [keyOf("main validator")],
      },
      arbiter: mainAccountOf("arbiter"),
      anchorTimeout: Duration.of(DAY),
      currencies: [{ code: "USD", decimals: 2 }],
      members: ["Ada", "Ben", "Cy", "Reg"].map((name) => ({
        key: keyOf(name),
        account: mainAccountOf(name),
      })),
      modules: [],
    },
    ...changes,
  });
}

export function startChannelNode(options: TestNodeOptions = {}): Promise<TestNode> {
  return startNode({ access: "members", genesis: channelGenesis(), secret: CHANNEL_SECRET, ...options });
}

export async function tokenOf({ url }: TestNode, name: string): Promise<string> {
  return bytesToHex((await new Api({ url }).signIn(signerOf(name))).token);
}

/** Executes the operations in a block of their own, and returns the events. */
export async function execute({ loop, chain }: TestNode, by: string, ...ops: readonly Op[]) {
  const bytes = loop.builder.transaction(by, ops, loop.builder.nextTime);
  await loop.commit([bytes]);
  const receipt = chain.transaction(txidOf(bytes))?.receipt;
  expect(receipt).toMatchObject({ refusal: undefined });
  return receipt?.events ?? [];
}
