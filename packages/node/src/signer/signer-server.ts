import { chmodSync, existsSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { isRejection, type Signer } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { FrameReader } from "../p2p/frames.ts";
import { NodeError } from "../runtime/errors.ts";
import type { Log } from "../telemetry/log.ts";
import type { SignedBook } from "./signed-book.ts";
import { readSignedText } from "./signed-text.ts";
import { ANSWER, ASK, BIND_BYTES, FRAME_BYTES_MAX, frameOf, numberFrame, numberOf } from "./signer-wire.ts";

export interface SignerServerOptions {
  /** Of the socket. */
  readonly path: string;
  /** Whether the signer's group may open it too, and not its user alone. */
  readonly isForGroup: boolean;
  readonly signer: Signer;
  readonly book: SignedBook;
  readonly log: Log;
  /** The book can't be written any more. */
  readonly onFailure: (error: NodeError) => void;
}

/** N-102: signs for one node at a time, whatever the book allows. */
export class SignerServer {
  private readonly options: SignerServerOptions;
  private readonly server: Server;
  private node: Socket | undefined;

  private constructor(options: SignerServerOptions) {
    this.options = options;
    this.server = createServer((socket) => this.take(socket));
  }

  static async listen(options: SignerServerOptions): Promise<SignerServer> {
    const { path, isForGroup } = options;
    if (await isServed(path)) throw new NodeError("SIGNER_RUNNING", { at: path });
    // Left behind by one that was killed.
    if (existsSync(path)) rmSync(path);
    const server = new SignerServer(options);
    await new Promise<void>((resolve, reject) => {
      server.server.once("error", (cause) => reject(new NodeError("SIGNER_LISTEN", { at: path, cause })));
      // Nobody else gets as far as the socket at any moment.
      const before = process.umask(isForGroup ? 0o117 : 0o177);
      server.server.listen(path, resolve);
      process.umask(before);
    });
    chmodSync(path, isForGroup ? 0o660 : 0o600);
    return server;
  }

  async close(): Promise<void> {
    this.node?.destroy();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private take(socket: Socket): void {
    const { log, signer, book } = this.options;
    socket.on("error", () => socket.destroy());
    if (this.node !== undefined) {
      log.warn("a second node wants signatures: two nodes have this validator's home");
      socket.destroy();
      return;
    }
    this.node = socket;
    log.info("a node is here");
    socket.once("close", () => {
      this.node = undefined;
      book.forgetPending();
      log.info("the node is gone");
    });
    socket.write(frameOf(ANSWER.key, signer.publicKey));
    this.serve(socket);
  }

  private serve(socket: Socket): void {
    const reader = new FrameReader();
    let signed = 0;
    socket.on("data", (bytes) => {
      reader.push(bytes);
      for (;;) {
        const frame = reader.take(FRAME_BYTES_MAX);
        if (frame === undefined) return;
        if (isRejection(frame)) {
          socket.destroy();
          return;
        }
        if (frame[0] === ASK.sign) {
          signed += 1;
          socket.write(this.sign(frame.slice(1), signed));
        } else if (frame[0] === ASK.bind && frame.length === BIND_BYTES) {
          this.bind(socket, numberOf(frame.slice(1)));
        } else socket.destroy();
      }
    });
  }

  private sign(text: Uint8Array, number: number): Uint8Array {
    const { signer, book, log } = this.options;
    const read = readSignedText(text);
    const digest = nativeHasher.sha256(text);
    const refusal = read === undefined ? "UNKNOWN_TEXT" : book.take(read, digest, number);
    if (refusal === undefined) return frameOf(ANSWER.signed, signer.sign(digest));
    const place = read?.place === undefined ? "" : `${read.place.type} ${read.place.at.join(" ")}`;
    log.error("refused to sign", { code: refusal, place });
    return frameOf(ANSWER.refused, Buffer.from(`${refusal} ${place}`.trim()));
  }

  private bind(socket: Socket, number: number): void {
    this.options.book.bind(number).then(
      () => void socket.write(numberFrame(ANSWER.bound, number)),
      (cause: unknown) =>
        this.options.onFailure(new NodeError("SIGNER_BOOK_IO", { at: this.options.path, cause })),
    );
  }
}

function isServed(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
