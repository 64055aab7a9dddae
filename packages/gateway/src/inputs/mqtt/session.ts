/** What the gateway knows about its session on the broker. It is the input's position. */
import { createHash } from "node:crypto";
import { integer, list, text, tuple, type ValueOf } from "@touchmark/core";
import { fromStored, toStored } from "../../buffer/stored-json.ts";
import { FILTER_BYTES_MAX, FILTERS_MAX } from "./settings.ts";

/** The unacknowledged messages that the gateway allows an MQTT 5 broker to send. */
export const IN_FLIGHT_MAX = 20;
/** Exceeds the number of messages in flight, also at the defaults of common MQTT 3.1.1 brokers. */
const RECENT_MAX = 128;
const PACKET_ID_MAX = 65_535;
const DIGEST_DIGITS = 16;

const sessionSchema = tuple({
  topics: list(text(1, FILTER_BYTES_MAX), 0, FILTERS_MAX),
  /** The latest stored messages. Their acknowledgements may not have reached the broker. */
  recent: list(tuple({ id: integer(0, PACKET_ID_MAX), digest: text(1, DIGEST_DIGITS) }), 0, RECENT_MAX),
});
export type Session = ValueOf<typeof sessionSchema>;
type MessageKey = Session["recent"][number];

export const NEW_SESSION: Session = { topics: [], recent: [] };

export function parseSession(position: string | undefined): Session {
  return position === undefined ? NEW_SESSION : fromStored(sessionSchema, position);
}

export function positionOf(session: Session): string {
  return toStored(sessionSchema, session);
}

export function messageKey(id: number, topic: string, payload: Uint8Array): MessageKey {
  const digest = createHash("sha256").update(`${topic}\0`).update(payload).digest("hex");
  return { id, digest: digest.slice(0, DIGEST_DIGITS) };
}

export function hasMessage({ recent }: Session, { id, digest }: MessageKey): boolean {
  return recent.some((it) => it.id === id && it.digest === digest);
}

/** A broker reuses a packet id only after it has received the acknowledgement. */
export function withMessage(session: Session, key: MessageKey): Session {
  return { ...session, recent: [...session.recent.filter((it) => it.id !== key.id), key].slice(-RECENT_MAX) };
}
