import type { Stream, StreamMessageEvent } from "@libp2p/interface";
import { isRejection } from "@touchmark/core";
import { type FrameCode, FrameReader, joinFrames } from "./frames.ts";
import { calmUpdates } from "./tuning.ts";

export interface FrameLimits {
  readonly lengthMax: number;
  /** From a frame's first byte to its last. */
  readonly frameMs: number;
}

export interface FrameSink {
  frame(bytes: Uint8Array): void;
  /** What came is no frame; nothing more is read. */
  broken(code: FrameCode): void;
  /** No more will come: the other side has closed or reset the stream. */
  ended(): void;
}

/** What is to be written next, in pieces that need not be whole frames; undefined where nothing is. */
export type PieceSource = () => Uint8Array | undefined;

/** The stream closed, or its time was up, before the frame that was waited for was whole. */
class StreamEnded extends Error {
  override readonly name = "StreamEnded";
}

/**
 * Frames over one stream of libp2p. At first single frames are asked for (a greeting, a request); later all go to a
 * sink. Nothing is written while the stream is full, so what waits, waits where it is bounded (N-52); and nothing is
 * read while it is paused, so that its window fills and its sender waits (N-53).
 */
export class FrameStream {
  /** Of those that went to the sink. */
  framesIn = 0;
  bytesIn = 0;
  private readonly stream: Stream;
  private readonly reader = new FrameReader();
  private sink: FrameSink | undefined;
  private source: PieceSource | undefined;
  private lengthMax = 0;
  private awaited: { resolve(bytes: Uint8Array): void; reject(error: Error): void } | undefined;
  private frameMs = 0;
  /** N-53: ends whoever has begun a frame and doesn't come to its end: what has come of it is kept meanwhile. */
  private lateTimer: NodeJS.Timeout | undefined;
  private isPaused = false;
  private isBroken = false;

  constructor(stream: Stream) {
    this.stream = stream;
    stream.addEventListener("message", this.onMessage);
    stream.addEventListener("remoteCloseWrite", this.onEnd);
    stream.addEventListener("close", this.onEnd);
    stream.addEventListener("drain", () => this.pump());
  }

  /** The next frame, before there is a sink. */
  next(lengthMax: number, signal: AbortSignal): Promise<Uint8Array> {
    this.lengthMax = lengthMax;
    return new Promise((resolve, reject) => {
      const onAbort = () => this.endWait(new StreamEnded("too late"));
      const done = () => signal.removeEventListener("abort", onAbort);
      this.awaited = {
        resolve: (bytes) => {
          done();
          resolve(bytes);
        },
        reject: (error) => {
          done();
          reject(error);
        },
      };
      signal.addEventListener("abort", onAbort);
      this.deliver();
      if (signal.aborted) onAbort();
      else if (!this.isReadable) this.onEnd();
    });
  }

  /** From now on every frame goes here, in another turn if it is there already. */
  attach(sink: FrameSink, { lengthMax, frameMs }: FrameLimits): void {
    this.sink = sink;
    this.lengthMax = lengthMax;
    this.frameMs = frameMs;
    calmUpdates(this.stream, () => this.bytesIn);
    queueMicrotask(() => {
      this.deliver();
      this.onEnd();
    });
  }

  /** Where the pieces come from that `pump` writes. */
  feed(source: PieceSource): void {
    this.source = source;
  }

  /** Writes as much as the stream takes now; goes on by itself when it takes more. */
  pump(): void {
    while (this.source !== undefined && this.isWritable && !this.stream.writableNeedsDrain) {
      const piece = this.source();
      if (piece === undefined) return;
      this.stream.send(piece);
    }
  }

  /** A single frame in front of all others. */
  write(frame: Uint8Array): void {
    if (this.isWritable) this.stream.send(joinFrames([frame]));
  }

  pause(): void {
    this.isPaused = true;
    this.stopWatch();
    if (this.isReadable) this.stream.pause();
  }

  resume(): void {
    this.isPaused = false;
    queueMicrotask(() => {
      this.deliver();
      if (!this.isPaused && this.isReadable) this.stream.resume();
    });
  }

  /** Nothing more will be written; what was is still sent. */
  async close(signal: AbortSignal): Promise<void> {
    try {
      await this.stream.close({ signal });
    } catch (error) {
      this.abort(error instanceof Error ? error : new StreamEnded("close"));
    }
  }

  abort(error: Error): void {
    this.stream.abort(error);
  }

  private get isWritable(): boolean {
    return this.stream.writeStatus === "writable";
  }

  private get isReadable(): boolean {
    return this.stream.readStatus === "readable" || this.stream.readStatus === "paused";
  }

  private readonly onMessage = ({ data }: StreamMessageEvent): void => {
    if (this.isBroken) return;
    this.bytesIn += data.byteLength;
    if (data instanceof Uint8Array) this.reader.push(data);
    else for (const part of data) this.reader.push(part);
    this.deliver();
  };

  private readonly onEnd = (): void => {
    if (this.stream.status !== "open" || this.stream.remoteWriteStatus === "closed") {
      this.stopWatch();
      this.endWait(new StreamEnded("the stream ended"));
      this.sink?.ended();
    }
  };

  private deliver(): void {
    while (!this.isPaused && !this.isBroken && (this.sink !== undefined || this.awaited !== undefined)) {
      const frame = this.reader.take(this.lengthMax);
      if (frame === undefined) {
        this.watch();
        return;
      }
      this.stopWatch();
      if (isRejection(frame)) {
        this.breakWith(frame.code);
        return;
      }
      if (this.sink === undefined) {
        this.answerWait(frame);
        continue;
      }
      this.framesIn += 1;
      this.sink.frame(frame);
    }
  }

  private breakWith(code: FrameCode): void {
    this.isBroken = true;
    this.sink?.broken(code);
    this.endWait(new StreamEnded(code));
  }

  private watch(): void {
    if (this.sink === undefined || this.lateTimer !== undefined || !this.reader.isWithin) return;
    this.lateTimer = setTimeout(() => this.breakWith("FRAME_LATE"), this.frameMs);
  }

  private stopWatch(): void {
    clearTimeout(this.lateTimer);
    this.lateTimer = undefined;
  }

  private answerWait(frame: Uint8Array): void {
    const { awaited } = this;
    this.awaited = undefined;
    awaited?.resolve(frame);
  }

  private endWait(error: Error): void {
    const { awaited } = this;
    this.awaited = undefined;
    awaited?.reject(error);
  }
}
