import { FairReader, type Params, type PeerKey, readerLimits, type Unread } from "@touchmark/consensus";
import { bytesToKey, type Height, type Nanos, type Txid } from "@touchmark/core";
import type { DeliveredBlock } from "../telemetry/stages.ts";
import { ClientPace } from "./client-pace.ts";
import { Doors } from "./doors.ts";
import type { ContentPeers, ContentStages, SubmitAnswer } from "./ports.ts";

export type Origin = "client" | "bundle" | "fetched";

/** Content that is here, and neither held nor refused yet. */
export interface Incoming {
  readonly bytes: Uint8Array;
  readonly txid: Txid;
  readonly origin: Origin;
  /** N-68: of a client's: in which line it waits at the door. */
  readonly line: string;
  /** The peer that sent it; none where a client did, or where it was here. */
  readonly from: PeerKey | undefined;
  readonly answers: ((answer: SubmitAnswer) => void)[];
  /** Among what is asked for too, so its turn may come twice. */
  isAsked: boolean;
  isRead: boolean;
}

export function incomingOf(
  it: Pick<Incoming, "bytes" | "txid" | "origin" | "line" | "from">,
  answer?: (it: SubmitAnswer) => void,
): Incoming {
  return { ...it, answers: answer === undefined ? [] : [answer], isAsked: false, isRead: false };
}

interface Backlog {
  readonly peer: PeerKey;
  readonly waiting: Unread<Incoming>[];
}

/** Who reads on behalf of whom, as the reader knows them: the own clients, and what was asked for. */
const CLIENTS = "clients";
const ASKED = "asked";
/** N-67: the clients of other nodes, which have taken turns at their doors. */
const HANDED_ON = "handed on";
const DOORS = [CLIENTS, HANDED_ON] as const;

function doorOf(from: PeerKey | undefined): string {
  return from === undefined ? CLIENTS : bytesToKey(from);
}

export interface WaitingRoomParts {
  readonly params: Params;
  readonly peers: Pick<ContentPeers, "pause" | "resume">;
  readonly stages: Pick<ContentStages, "forget">;
}

/** S-1, S-2: content that has come and isn't read yet, and whose turn it is. */
export class WaitingRoom {
  private readonly peers: WaitingRoomParts["peers"];
  private readonly stages: WaitingRoomParts["stages"];
  private readonly reader: FairReader<Incoming>;
  private readonly clients = new ClientPace();
  /** N-68: what clients bring beyond what is on its way. */
  private readonly outside = new Doors();
  /** Until it is checked. */
  private readonly here = new Map<string, Incoming>();
  /** S-1: what a peer has sent beyond what is read of it; its stream is paused. */
  private readonly backlogs = new Map<string, Backlog>();

  constructor({ params, peers, stages }: WaitingRoomParts) {
    this.peers = peers;
    this.stages = stages;
    this.reader = new FairReader(readerLimits(params), [CLIENTS, HANDED_ON, ASKED]);
  }

  find(txid: Txid): Incoming | undefined {
    return this.here.get(bytesToKey(txid));
  }

  /** What waits at the door of whoever asks; for others it is as if it weren't here. */
  findOutside(txid: Txid, from: PeerKey | undefined): Incoming | undefined {
    return this.outside.at(doorOf(from), bytesToKey(txid))?.item;
  }

  /** False where there is no room; whoever brought it hears that it may come again. */
  put(item: Incoming, isKnown: boolean, now: Nanos): boolean {
    const { from } = item;
    if (item.origin === "client") return this.receive(item, isKnown, now);
    const isAsked = item.origin === "fetched";
    const peer = from === undefined ? ASKED : bytesToKey(from);
    const unread = this.unreadOf(item, peer, isAsked ? ASKED : peer, isAsked || isKnown);
    if (!(from !== undefined && this.backlogs.has(peer)) && this.admit(unread)) return true;
    if (from === undefined) this.turnAway(item);
    else this.keepBack(unread, from);
    return false;
  }

  private receive(item: Incoming, isKnown: boolean, since: Nanos): boolean {
    const hasRoom = this.outside.put(doorOf(item.from), bytesToKey(item.txid), { item, isKnown, since });
    if (!hasRoom) this.turnAway(item);
    return hasRoom;
  }

  private turnAway({ txid, answers }: Incoming): void {
    this.stages.forget(txid);
    for (const answer of answers) answer({ status: "busy" });
  }

  /** N-68: lets clients' transactions in as far as those before them have got on. */
  private letIn(now: Nanos, isStrained: boolean): void {
    // Who is let in has room behind the door, too.
    const isOpen = () =>
      this.clients.mayRead(now, isStrained) && DOORS.every((name) => this.reader.mayRead(name));
    for (const { item, isKnown, isLetIn } of this.outside.leave(now, isOpen)) {
      const name = item.from === undefined ? CLIENTS : HANDED_ON;
      // S-2: the others are read slowly, and must not fill the room of those whom the state knows.
      const room = isKnown ? name : `unknown ${name}`;
      if (!isLetIn || !this.admit(this.unreadOf(item, room, name, isKnown))) this.turnAway(item);
      // S-2: the others have a pace of their own, and may be read much later.
      else if (isKnown) this.clients.read(bytesToKey(item.txid), now);
    }
  }

  private unreadOf(item: Incoming, peer: string, introducer: string, isKnown: boolean): Unread<Incoming> {
    return { item, bytes: item.bytes.length, peer, introducer, isKnown };
  }

  private admit(unread: Unread<Incoming>): boolean {
    if (!this.reader.put(unread)) return false;
    const { item } = unread;
    const key = bytesToKey(item.txid);
    this.here.set(key, item);
    // Whoever waits with the same hears of it too.
    for (let other = this.outside.take(key); other !== undefined; other = this.outside.take(key))
      if (other.item !== item) item.answers.push(...other.item.answers);
    return true;
  }

  /** V-1: what a cut waits for doesn't wait for the turn of whoever brought it. False where it has to come anew. */
  hurry(txid: Txid): boolean {
    const item = this.find(txid) ?? this.outside.find(bytesToKey(txid))?.item;
    if (item === undefined) return false;
    if (item.isRead || item.isAsked) return true;
    item.isAsked = this.admit(this.unreadOf(item, ASKED, ASKED, true));
    return item.isAsked;
  }

  /** All that is read now. */
  *take(now: Nanos, mayRead: () => boolean, isStrained: boolean): Iterable<Unread<Incoming>> {
    this.takeBacklogs();
    this.letIn(now, isStrained);
    while (mayRead()) {
      const unread = this.reader.take(now);
      if (unread === undefined) return;
      if (unread.item.isRead) this.reader.checked(unread);
      else {
        unread.item.isRead = true;
        yield unread;
      }
    }
  }

  /** When somebody's turn comes, or ends, only because time has passed. */
  get nextAt(): bigint | undefined {
    const times = [this.reader.nextAt, this.outside.nextAt].filter((at) => at !== undefined);
    return times.length === 0 ? undefined : times.reduce((a, b) => (a < b ? a : b));
  }

  /** There is a verdict on it. */
  checked(unread: Unread<Incoming>): void {
    this.here.delete(bytesToKey(unread.item.txid));
    this.reader.checked(unread);
  }

  /** These are in a block now. */
  ordered({ height, transactions }: DeliveredBlock): void {
    const keys = transactions.map(({ txid }) => bytesToKey(txid));
    this.clients.ordered(height, keys);
  }

  executed(height: Height, now: Nanos): void {
    this.clients.executed(height, now);
  }

  /** It is no transaction of whoever it names. */
  forged({ txid, origin, from, line }: Incoming): void {
    this.ended(txid);
    if (origin === "client") this.outside.giveBack(doorOf(from), line);
  }

  /** It won't be in a block soon, so it keeps nobody out. */
  ended(txid: Txid): void {
    this.clients.ended(bytesToKey(txid));
  }

  /** S-1: beyond what is read of a peer nothing more is taken from its stream; what was on its way waits here. */
  private keepBack(unread: Unread<Incoming>, from: PeerKey): void {
    const backlog = this.backlogs.get(unread.peer);
    if (backlog !== undefined) {
      backlog.waiting.push(unread);
      // It may have been let go and admitted again since.
      this.peers.pause(from);
      return;
    }
    // Only room makes it worth waiting: of unknown senders so many may wait, and the others are let go (S-2).
    if (this.reader.mayRead(unread.peer)) return;
    this.backlogs.set(unread.peer, { peer: from, waiting: [unread] });
    this.peers.pause(from);
  }

  private takeBacklogs(): void {
    for (const [name, { peer, waiting }] of this.backlogs) {
      let next = waiting[0];
      while (next !== undefined && this.reader.mayRead(name)) {
        waiting.shift();
        this.admit(next);
        next = waiting[0];
      }
      if (next !== undefined) continue;
      this.backlogs.delete(name);
      this.peers.resume(peer);
    }
  }
}
