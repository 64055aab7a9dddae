/** N-73, N-141: The limits of one port. */
export interface ListenerLimits {
  readonly connections: number;
  readonly connectionsPerClient: number;
  readonly headerBytes: number;
  /** Time allowed to receive the headers and body of a request. */
  readonly receiveMs: number;
  /** The time for handshakes and parsing that an idle address may use at once. */
  readonly receiveBurstMs: number;
  /** Total size of the responses above `smallBodyBytes` that clients have not read yet. */
  readonly unsentBytes: number;
  readonly smallBodyBytes: number;
  /** A connection that transfers nothing for this long is closed. */
  readonly idleMs: number;
}

export const LISTENER_LIMITS: ListenerLimits = {
  connections: 2_048,
  connectionsPerClient: 640,
  headerBytes: 16 * 1024,
  receiveMs: 30_000,
  receiveBurstMs: 1_500,
  unsentBytes: 64 * 1024 * 1024,
  smallBodyBytes: 16 * 1024,
  idleMs: 65_000,
};
