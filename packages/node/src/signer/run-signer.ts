import { join } from "node:path";
import { readKeyFile } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import type { NodeError } from "../runtime/errors.ts";
import type { Log } from "../telemetry/log.ts";
import { SignedBook } from "./signed-book.ts";
import { SignerServer } from "./signer-server.ts";

export interface SignerRun {
  /** The signer's own folder: `validator_key.json`, the book `signed`, and the socket unless it stands elsewhere. */
  readonly home: string;
  readonly isNew: boolean;
  /** Where the signer's group may ask for signatures too: so a node of another user does. */
  readonly socket: string | undefined;
  readonly log: Log;
  passphrase(): Promise<string>;
  onSignal(stop: () => void): void;
}

/** N-102: a validator's key in a process of its own, until that is interrupted. */
export async function runSigner({
  home,
  isNew,
  socket,
  log,
  passphrase,
  onSignal,
}: SignerRun): Promise<void> {
  const signer = nativeSigner(await readKeyFile(join(home, "validator_key.json"), passphrase));
  const book = await SignedBook.open(join(home, "signed"), isNew);
  let end: (error: NodeError | undefined) => void = () => undefined;
  const ended = new Promise<NodeError | undefined>((resolve) => {
    end = resolve;
  });
  onSignal(() => end(undefined));
  const path = socket ?? join(home, "signer.sock");
  const isForGroup = socket !== undefined;
  const server = await SignerServer.listen({ path, isForGroup, signer, book, log, onFailure: end });
  log.info("signing", { key: bytesToHex(signer.publicKey), at: path });
  const error = await ended;
  await server.close();
  if (error !== undefined) throw error;
  await book.close();
}
