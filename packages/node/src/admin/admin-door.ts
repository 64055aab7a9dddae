import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { writeOwnFile } from "../config/own-file.ts";

const TOKEN_BYTES = 32;

/**
 * N-101: where the admin port is and what opens it, in a file that only the node's own user reads, for as long as the
 * node runs. Loopback alone is no door: every user and every web page of a machine gets that far.
 */
export class AdminDoor {
  readonly port: number;
  readonly token: string = randomBytes(TOKEN_BYTES).toString("hex");
  private readonly path: string;

  constructor(path: string, port: number) {
    this.path = path;
    this.port = port;
    writeOwnFile(path, `${JSON.stringify({ port, token: this.token })}\n`);
  }

  close(): void {
    rmSync(this.path, { force: true });
  }
}
