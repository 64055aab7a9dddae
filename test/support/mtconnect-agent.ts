/** A simulated MTConnect agent with a ring buffer. Its device "Mill" shares the sequence numbers with "Lathe". */
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";

const DEVICES = `<Devices><Agent name="Agent" uuid="a"/>
<Device name="Mill" uuid="m"><DataItems>
<DataItem id="state" name="run" type="EXECUTION" category="EVENT"/>
<DataItem id="load" type="LOAD" category="SAMPLE"/>
<DataItem id="system" type="SYSTEM" category="CONDITION"/>
</DataItems></Device>
<Device name="Lathe" uuid="l"><DataItems><DataItem id="lathe" type="EXECUTION" category="EVENT"/></DataItems></Device>
</Devices>`;
const GROUPS = { load: "Samples", state: "Events", system: "Condition" } as const;

interface Entry {
  readonly sequence: number;
  readonly id: keyof typeof GROUPS | "lathe";
  readonly value: string;
  readonly time: string;
}

/** The value of the condition is its state and its native code, such as "Fault 7". */
function elementOf({ sequence, id, value, time }: Entry): string {
  const attributes = `dataItemId="${id}" sequence="${sequence}" timestamp="${time}"`;
  const [state, code] = value.split(" ");
  if (id === "system") return `<${state} ${attributes}${code === undefined ? "" : ` nativeCode="${code}"`}/>`;
  const name = id === "load" ? "Load" : "Execution";
  return `<${name} ${attributes}>${value}</${name}>`;
}

export class SimulatedAgent {
  url = "";
  /** Changes or replaces each answer to `sample`. Undefined drops the connection. */
  corrupt: (xml: string) => string | undefined = (xml) => xml;
  /** Like some older agents, rejects the sequence number after the newest. */
  isStrict = false;
  /** The `from` of each `sample` request. A client that asks for a number has stored everything before it. */
  readonly requested: number[] = [];
  private next = 1;
  private instance = 1;
  private timeMs = Date.now();
  private buffer: Entry[] = [];
  private readonly latest = new Map<string, Entry>();
  private readonly bufferSize: number;
  private readonly server = createServer(({ url = "" }, response) => this.respond(url, response));

  constructor(bufferSize: number) {
    this.bufferSize = bufferSize;
    this.add("state", "UNAVAILABLE");
  }

  get isCaughtUp(): boolean {
    return this.requested.at(-1) === this.next;
  }

  async start(): Promise<this> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    const address = this.server.address();
    this.url = `http://127.0.0.1:${typeof address === "object" ? address?.port : ""}`;
    return this;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  /** Each value is one millisecond after the one before. */
  add(id: Entry["id"], ...values: readonly string[]): void {
    for (const value of values) {
      const time = new Date(this.timeMs++).toISOString();
      const entry = { sequence: this.next++, id, value, time };
      this.buffer = [...this.buffer, entry].slice(-this.bufferSize);
      this.latest.set(id, entry);
    }
  }

  restart({ keepsInstanceId = false } = {}): void {
    if (!keepsInstanceId) this.instance++;
    this.next = 1;
    this.buffer = [];
    this.latest.clear();
    this.requested.length = 0;
    this.add("state", "UNAVAILABLE");
  }

  private respond(path: string, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(path, this.url);
    const xml =
      pathname === "/Mill/sample" ? this.corrupt(this.sample(searchParams)) : this.document(pathname);
    if (xml === undefined) response.destroy();
    else response.writeHead(xml.startsWith("<MTConnectError") ? 400 : 200).end(xml);
  }

  private document(path: string): string {
    if (path === "/Mill/current") return this.streams([...this.latest.values()], this.next);
    if (path !== "/probe") return this.error("INVALID_URI");
    return `<MTConnectDevices><Header bufferSize="${this.bufferSize}"/>${DEVICES}</MTConnectDevices>`;
  }

  private sample(query: URLSearchParams): string {
    const first = this.next - this.buffer.length;
    const [from, count] = [Number(query.get("from") ?? first), Number(query.get("count"))];
    this.requested.push(from);
    if (from < first || from > this.next - Number(this.isStrict) || count > this.bufferSize)
      return this.error("OUT_OF_RANGE");
    const entries = this.buffer.filter((it) => it.sequence >= from).slice(0, count);
    return this.streams(entries, from + entries.length);
  }

  private error(code: string): string {
    return `<MTConnectError><Header/><Errors><Error errorCode="${code}">Refused</Error></Errors></MTConnectError>`;
  }

  private streams(entries: readonly Entry[], next: number): string {
    const groups = Object.entries(GROUPS).map(([id, group]) => {
      const elements = entries.filter((it) => it.id === id).map(elementOf);
      return `<${group}>\n${elements.join("\n")}\n</${group}>`;
    });
    const range = `firstSequence="${this.next - this.buffer.length}" lastSequence="${this.next - 1}"`;
    return `<MTConnectStreams><Header instanceId="${this.instance}" ${range} nextSequence="${next}"/>
<Streams><DeviceStream name="Mill" uuid="m"><ComponentStream>${groups.join("")}</ComponentStream></DeviceStream></Streams>
</MTConnectStreams>`;
  }
}
