/** N-575: Accepts TCP connections for the signer, and passes on those that prove an allowed key. */
import type { Socket } from "node:net";
import { type SecureContext, TLSSocket } from "node:tls";
import type { SecretKey } from "@touchmark/core";
import type { Log } from "../telemetry/log.ts";
import { peerKeyOf, secureContextOf } from "./pinned-tls.ts";
import { rejectConnection } from "./signer-protocol.ts";

export const HANDSHAKE_TIMEOUT_MS = 5_000;
export const HANDSHAKES_MAX = 64;
/** While a node is connected, a handshake can only delay its signatures, so few are started. */
export const HANDSHAKES_PER_SECOND_WHILE_SERVING = 10;
const SECOND_MS = 1_000;

interface TlsListenerOptions {
  readonly ownKey: SecretKey;
  /** The nodes' connection keys in hex. */
  readonly allowed: readonly string[];
  readonly log: Log;
  isServing(): boolean;
  onNode(socket: Socket): void;
}

export class TlsListener {
  private readonly options: TlsListenerOptions;
  private readonly secureContext: SecureContext;
  /** The unauthenticated connections, oldest first, with their addresses. */
  private readonly handshakes = new Map<TLSSocket, string>();
  private second = { number: 0, handshakes: 0, hasLogged: false };

  constructor(options: TlsListenerOptions) {
    this.options = options;
    this.secureContext = secureContextOf(options.ownKey);
  }

  accept(connection: Socket): void {
    const number = Math.floor(performance.now() / SECOND_MS);
    if (number !== this.second.number) this.second = { number, handshakes: 0, hasLogged: false };
    this.second.handshakes += 1;
    if (this.options.isServing() && this.second.handshakes > HANDSHAKES_PER_SECOND_WHILE_SERVING) {
      connection.destroy();
      return;
    }
    const address = connection.remoteAddress ?? "";
    const { secureContext } = this;
    // No certificate authority is involved. `authenticate` compares the key instead.
    const tls = { isServer: true, secureContext, requestCert: true, rejectUnauthorized: false };
    const socket = new TLSSocket(connection, tls);
    const deadline = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
    const forget = (): void => {
      clearTimeout(deadline);
      this.handshakes.delete(socket);
    };
    socket.on("error", () => socket.destroy());
    socket.once("close", forget);
    socket.once("secure", () => {
      if (!this.authenticate(socket, address)) return;
      forget();
      this.options.onNode(socket);
    });
    this.handshakes.set(socket, address);
    if (this.handshakes.size > HANDSHAKES_MAX) this.evict();
  }

  close(): void {
    for (const socket of this.handshakes.keys()) socket.destroy();
  }

  private authenticate(socket: TLSSocket, address: string): boolean {
    const key = peerKeyOf(socket);
    if (key !== undefined && this.options.allowed.includes(key)) return true;
    if (!this.second.hasLogged) {
      this.options.log.warn("rejected an unknown key", { address, key: key ?? "none" });
    }
    this.second.hasLogged = true;
    rejectConnection(socket, "UNKNOWN_KEY");
    return false;
  }

  /** Closes the oldest connection of the address that has the most, so that a flood displaces only itself. */
  private evict(): void {
    const groups = [...Map.groupBy(this.handshakes, ([, address]) => address).values()];
    const [socket] = groups.sort((a, b) => b.length - a.length)[0]?.[0] ?? [];
    if (socket === undefined) return;
    this.handshakes.delete(socket);
    socket.destroy();
  }
}
