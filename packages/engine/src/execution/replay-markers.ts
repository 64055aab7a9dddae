/**
 * L-4: the set of replay markers, each a sender and an `at`. It holds every transaction of the last five
 * minutes, so it lives in typed arrays and takes about 28 bytes per marker.
 *
 * Markers expire in the order in which they were added, so they form a log in which each has a position.
 * A hash table holds the position of the newest marker of each bucket, and each marker links to the one
 * before it. A search stops at the first expired position, so expiry never has to update the table.
 */
import { binary, must, type Nanos } from "@touchmark/core";
import { type HashSecret, hashWords, KeyBytes, KeyTable, NO_KEYSPACE } from "../store/key-table.ts";
import { UndoLog } from "../store/undo-log.ts";

/** The log is allocated and freed in segments of this many markers. A power of two. */
export const SEGMENT_MARKERS = 4_096;
const INITIAL_BUCKETS = 256;
/** The table doubles when its buckets hold more markers than this on average. */
const MARKERS_PER_BUCKET_MAX = 2;

/** The words of a marker. `LINK` is the distance to the previous marker in its bucket, or 0. */
const HASH = 0;
const LINK = 1;
const AT_FIRST = 2;
const AT_SECOND = 3;
const SENDER = 4;
const MARKER_WORDS = 5;
/** Positions start at 1, so that an empty bucket holds an expired position. */
const FIRST_POSITION = 1;

const senderSchema = binary(32);

class Segment {
  readonly words = new Uint32Array(SEGMENT_MARKERS * MARKER_WORDS);
  /** Each sender is stored once per segment, and markers hold its index. */
  readonly senders = new KeyTable();
}

export class ReplayMarkers {
  private readonly secret: HashSecret;
  private readonly undo: UndoLog;
  private readonly segments: Segment[] = [];
  /** The position of the first marker of the first segment. */
  private base = FIRST_POSITION;
  /** The position of the oldest marker that has not expired. */
  private start = FIRST_POSITION;
  private next = FIRST_POSITION;
  private buckets = new Float64Array(INITIAL_BUCKETS);

  /** The marker being looked up. `words` holds the two halves of its `at`, then the hash of its sender. */
  private readonly sender: KeyBytes;
  private readonly at = new BigUint64Array(new ArrayBuffer(16));
  private readonly words = new Uint32Array(this.at.buffer);
  private lastSender: Uint8Array | undefined;

  constructor(secret: HashSecret, undo: UndoLog = new UndoLog()) {
    this.undo = undo;
    this.secret = secret;
    this.sender = new KeyBytes(secret);
  }

  /** The position that the next marker will get. */
  get end(): number {
    return this.next;
  }

  has(sender: Uint8Array, at: Nanos): boolean {
    const hash = this.select(sender, at);
    let position = this.buckets[hash & (this.buckets.length - 1)] ?? 0;
    while (position >= this.start) {
      const segment = this.segmentOf(position);
      const offset = this.offsetOf(position);
      if (segment.words[offset + HASH] === hash && this.isSelected(segment, offset)) return true;
      const link = segment.words[offset + LINK] ?? 0;
      if (link === 0) break;
      position -= link;
    }
    return false;
  }

  /** A marker that is added again lasts until its newest position expires. */
  add(sender: Uint8Array, at: Nanos): void {
    const hash = this.select(sender, at);
    if (this.next - this.start >= MARKERS_PER_BUCKET_MAX * this.buckets.length) this.growBuckets();
    const position = this.next++;
    const offset = this.offsetOf(position);
    if (offset === 0) this.segments.push(new Segment());
    const { words, senders } = this.segmentOf(position);
    const index = senders.find(this.sender);
    words[offset + HASH] = hash;
    words[offset + AT_FIRST] = this.words[0] ?? 0;
    words[offset + AT_SECOND] = this.words[1] ?? 0;
    words[offset + SENDER] = index < 0 ? senders.add(this.sender) : index;
    this.link(position);
    this.undo.recorder?.push(this.removeNewest);
  }

  /** Expires the markers that were added before `end` had this value. */
  expireBefore(position: number): void {
    const { start, base } = this;
    const freed = this.segments.splice(0, Math.floor((position - base) / SEGMENT_MARKERS));
    this.start = position;
    this.base += freed.length * SEGMENT_MARKERS;
    this.undo.recorder?.push(() => {
      this.segments.unshift(...freed);
      this.start = start;
      this.base = base;
    });
  }

  private readonly removeNewest = (): void => {
    const position = --this.next;
    const { words } = this.segmentOf(position);
    const offset = this.offsetOf(position);
    const link = words[offset + LINK] ?? 0;
    this.buckets[(words[offset + HASH] ?? 0) & (this.buckets.length - 1)] = link === 0 ? 0 : position - link;
    if (offset === 0) this.segments.pop();
  };

  /** Returns the marker's hash. A sender is encoded once for the calls before and after its transaction. */
  private select(sender: Uint8Array, at: Nanos): number {
    if (sender !== this.lastSender) this.sender.set(NO_KEYSPACE, senderSchema, sender);
    this.lastSender = sender;
    this.at[0] = at;
    this.words[2] = this.sender.hash;
    return hashWords(this.words, 3 * Uint32Array.BYTES_PER_ELEMENT, this.secret);
  }

  private isSelected({ words, senders }: Segment, offset: number): boolean {
    return (
      words[offset + AT_FIRST] === this.words[0] &&
      words[offset + AT_SECOND] === this.words[1] &&
      words[offset + SENDER] === senders.find(this.sender)
    );
  }

  /** Makes the marker the newest of its bucket. */
  private link(position: number): void {
    const { words } = this.segmentOf(position);
    const offset = this.offsetOf(position);
    const bucket = (words[offset + HASH] ?? 0) & (this.buckets.length - 1);
    const previous = this.buckets[bucket] ?? 0;
    words[offset + LINK] = previous < this.start ? 0 : position - previous;
    this.buckets[bucket] = position;
  }

  private growBuckets(): void {
    this.buckets = new Float64Array(2 * this.buckets.length);
    for (let position = this.start; position < this.next; position++) this.link(position);
  }

  private segmentOf(position: number): Segment {
    return must(this.segments[Math.floor((position - this.base) / SEGMENT_MARKERS)], "a marker's segment");
  }

  private offsetOf(position: number): number {
    return ((position - this.base) & (SEGMENT_MARKERS - 1)) * MARKER_WORDS;
  }
}
