/**
 * An incremental parser for server-sent events. It returns only complete events, so data cut off by a
 * disconnection is discarded. Lengths are bounded because a server might never end a line.
 */
export interface SseEvent {
  readonly id: string | undefined;
  /** The `event` field, if the message has one. */
  readonly type?: string;
  /** Undefined for an event that carries only an id. */
  readonly data: string | undefined;
}

/** The stream is malformed. */
export class SseError extends Error {
  override readonly name = "SseError";
}

const EVENT_CHARACTERS_MAX = 256 * 1024;
const LINE_END = /\r\n|\n|\r/;

export class SseParser {
  private readonly decoder = new TextDecoder("utf-8", { fatal: true });
  private rest = "";
  private id: string | undefined;
  private type: string | undefined;
  private data: string[] = [];
  private length = 0;

  /** Returns the events that these bytes complete. */
  push(bytes: Uint8Array): readonly SseEvent[] {
    try {
      this.rest += this.decoder.decode(bytes, { stream: true });
    } catch (cause) {
      throw new SseError("the event stream is not valid UTF-8", { cause });
    }
    const lines = this.takeLines();
    return lines.flatMap((line) => this.parseLine(line));
  }

  private takeLines(): readonly string[] {
    const lines = this.rest.split(LINE_END);
    const last = lines.pop() ?? "";
    // A trailing CR may be the first half of a CRLF.
    if (last === "" && this.rest.endsWith("\r")) {
      this.rest = `${lines.pop() ?? ""}\r`;
    } else this.rest = last;
    if (this.rest.length > EVENT_CHARACTERS_MAX) throw new SseError("a line in the event stream is too long");
    return lines;
  }

  private parseLine(line: string): readonly SseEvent[] {
    if (line === "") return this.finishEvent();
    const colon = line.indexOf(":");
    // A comment line, which servers send to keep the connection alive.
    if (colon === 0) return [];
    const name = colon < 0 ? line : line.slice(0, colon);
    const value = colon < 0 ? "" : line.slice(line[colon + 1] === " " ? colon + 2 : colon + 1);
    this.length += value.length;
    if (this.length > EVENT_CHARACTERS_MAX) throw new SseError("an event in the stream is too long");
    if (name === "data") this.data.push(value);
    if (name === "event") this.type = value;
    if (name === "id") this.id = value;
    return [];
  }

  private finishEvent(): readonly SseEvent[] {
    const { id, data } = this;
    const type = this.type === undefined ? {} : { type: this.type };
    this.type = undefined;
    this.id = undefined;
    this.data = [];
    this.length = 0;
    if (data.length === 0) return id === undefined ? [] : [{ id, ...type, data: undefined }];
    return [{ id, ...type, data: data.join("\n") }];
  }
}
