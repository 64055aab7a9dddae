import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { must, type Signer } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { Libp2pTransport } from "@touchmark/node";
import type { TestNetwork } from "../../../support/network.ts";

const STATE = "state";
const TIMEOUT_MS = 10_000;
/** Longer responses contain a state chunk. Shorter ones are only a status. */
const STATUS_BYTES_MAX = 32;

function keyOf({ publicKey }: Signer): PeerKey {
  return must(isValidatorKey(publicKey) ? publicKey : undefined, "a validator key");
}

/**
 * Takes the key and the port of a node that is not running. It forwards state sync requests to an honest node and corrupts the last
 * byte of each chunk. Returns a function that stops it.
 */
export async function serveCorruptState(network: TestNetwork, at: number): Promise<() => Promise<void>> {
  const honest = keyOf(await network.currentSignerOf(0));
  const transport = new Libp2pTransport({
    nodeSeed: new Uint8Array(32).fill(7),
    listen: [network.p2pAddressOf(at)],
    chainId: network.genesis.chainId,
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer: await network.currentSignerOf(at),
    requests: [STATE],
    followersMax: 8,
    onRejection: () => undefined,
  });
  const linked = Promise.withResolvers<void>();
  await transport.start({
    frame: () => undefined,
    peerUp: () => linked.resolve(),
    peerDown: () => undefined,
    async request(_from, _name, body) {
      const response = await transport.request(honest, STATE, body, TIMEOUT_MS);
      const last = response.length - 1;
      return response.length < STATUS_BYTES_MAX
        ? response
        : response.with(last, must(response[last], "a byte") ^ 1);
    },
  });
  transport.admit([{ key: honest, addresses: [network.p2pAddressOf(0)] }]);
  await linked.promise;
  return () => transport.close();
}
