import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, hexToBytes, type Outbox } from "@touchmark/client";
import { usage } from "./cli-error.ts";
import { writeDurably } from "./durable-file.ts";
import { objectOf } from "./json-object.ts";

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;

/** N-124: what was signed for deeds that have a name, in `sent` of the home. */
export class SentDirectory implements Outbox {
  private readonly directory: string;
  /** What the command line asks for: another deed needs another name. */
  private readonly said: string;

  constructor(home: string, said: string) {
    this.directory = join(home, "sent");
    this.said = said;
  }

  get(name: string): Promise<Uint8Array | undefined> {
    const path = this.path(name);
    if (!existsSync(path)) return Promise.resolve(undefined);
    const { said, transaction } = objectOf(JSON.parse(readFileSync(path, "utf8")));
    const bytes = typeof transaction === "string" ? hexToBytes(transaction) : undefined;
    if (bytes === undefined)
      throw usage(`${path} is damaged`, "find out with touchmark events what was done, then take it away");
    if (said !== this.said)
      throw usage(`--once ${name} was another deed`, "give each deed a name of its own");
    return Promise.resolve(bytes);
  }

  put(name: string, bytes: Uint8Array): Promise<void> {
    const json = { said: this.said, transaction: bytesToHex(bytes) };
    writeDurably(this.path(name), `${JSON.stringify(json)}\n`);
    return Promise.resolve();
  }

  private path(name: string): string {
    if (!NAME.test(name))
      throw usage(
        `--once ${JSON.stringify(name)} can't be a name`,
        "letters, digits, dots, dashes; at most 128",
      );
    return join(this.directory, `${name}.json`);
  }
}
