import { validatorKey } from "@touchmark/consensus";
import { binary, integer, SIGNATURE_BYTES, text, tuple, u64, type ValueOf } from "@touchmark/core";

const CHAIN_ID_BYTES_MAX = 255;
const FORK_ID_BYTES_MAX = 32;
const EXTENSION_BYTES_MAX = 1_024;
const versionNumber = integer(1, 0xffff);

/**
 * N-51: the handshake messages. libp2p authenticates its own identity key (the node key), and the hello binds
 * a validator key to it. The hello's signature covers both nodes' libp2p ids, so it cannot be replayed to a
 * third node or to its sender. An attacker with a stolen node key and recorded hellos cannot sign the proof.
 */
export const helloSchema = tuple({
  chainId: text(1, CHAIN_ID_BYTES_MAX),
  /** P-21: empty for the standard consensus protocol. */
  forkId: text(0, FORK_ID_BYTES_MAX),
  versions: tuple({ min: versionNumber, max: versionNumber }),
  key: validatorKey,
  /** Random for each start, so a new session shows that the peer has restarted. */
  session: u64,
  /** Increases with each hello of a session, to order them. */
  number: integer(0, Number.MAX_SAFE_INTEGER),
  /** N-1040: signed, and otherwise ignored. A hello precedes the negotiation, so later releases add to it here. */
  extension: binary(0, EXTENSION_BYTES_MAX),
  signature: binary(SIGNATURE_BYTES),
});
export type Hello = ValueOf<typeof helloSchema>;
