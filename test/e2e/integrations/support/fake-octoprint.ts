/** The routes of OctoPrint that the gateway uses. A job's print runs until the test finishes or cancels it. */
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect } from "vitest";
import { eventually } from "./command.ts";
import { API_KEY, CONFIRMATION_FILE, OctoPrint } from "./octoprint.ts";

type Reply = readonly [status: number, json?: object];
interface Prints {
  success: number;
  failure: number;
  last?: { readonly date: number };
}

const FILE_PATH = "/api/files/local/";
const nowSeconds = () => Math.floor(Date.now() / 1_000);

/** One sample for each second. */
function temperatureHistory(limit: number) {
  const first = nowSeconds() - limit + 1;
  return Array.from({ length: limit }, (_, at) => ({
    time: first + at,
    tool0: { actual: 199, target: 200 },
  }));
}

export class FakeOctoPrint extends OctoPrint {
  private readonly files = new Map<string, Prints>();
  private readonly server = createServer((request, response) => {
    this.handle(request).then(
      ([status, json]) => response.writeHead(status).end(JSON.stringify(json)),
      () => response.destroy(),
    );
  });
  private selected: string | undefined;
  /** In seconds. Undefined while nothing is printing. */
  private printingSince: number | undefined;
  private jobPrints = 0;

  override async start(): Promise<void> {
    mkdirSync(this.uploads, { recursive: true });
    await once(this.server.listen(this.port, "127.0.0.1"), "listening");
  }

  override async kill(): Promise<void> {
    this.server.closeAllConnections();
    await once(this.server.close(), "close");
  }

  /** Waits until a print has a temperature sample. */
  override async finishPrint(): Promise<void> {
    await eventually(() => expect(this.printingSince).toBeLessThan(nowSeconds()));
    this.end("success");
  }

  override prints(): number {
    return this.jobPrints;
  }

  private end(result: "success" | "failure"): Reply {
    const prints = this.files.get(this.selected ?? "");
    if (prints === undefined || this.printingSince === undefined) return [409];
    prints[result]++;
    prints.last = { date: Date.now() / 1_000 };
    this.printingSince = undefined;
    return [204];
  }

  private select(name: string, isPrinted: boolean): Reply {
    if (!this.files.has(name)) return [404];
    if (this.printingSince !== undefined) return [409];
    this.selected = name;
    if (!isPrinted) return [204];
    this.printingSince = nowSeconds();
    if (name === CONFIRMATION_FILE) return this.end("success");
    this.jobPrints++;
    return [204];
  }

  private delete(name: string): Reply {
    if (!this.files.delete(name)) return [404];
    rmSync(join(this.uploads, name));
    if (this.selected === name) this.selected = undefined;
    return [204];
  }

  private async upload(body: Response): Promise<Reply> {
    const file = (await body.formData()).get("file");
    if (!(file instanceof File)) return [400];
    writeFileSync(join(this.uploads, file.name), await file.bytes());
    this.files.set(file.name, { success: 0, failure: 0 });
    return [201, { done: true }];
  }

  private async handle(request: IncomingMessage): Promise<Reply> {
    if (request.headers["x-api-key"] !== API_KEY) return [403, { error: "Forbidden" }];
    const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
    const headers = { "content-type": request.headers["content-type"] ?? "" };
    const body = new Response(await buffer(request), { headers });
    const name = pathname.startsWith(FILE_PATH) ? pathname.slice(FILE_PATH.length) : "";
    const printing = this.printingSince !== undefined;
    switch (`${request.method} ${name === "" ? pathname : FILE_PATH}`) {
      case "GET /api/printer": {
        const history = temperatureHistory(Number(searchParams.get("limit")));
        return [200, { state: { flags: { printing, ready: !printing } }, temperature: { history } }];
      }
      case "GET /api/job": {
        const file = this.selected && { origin: "local", name: this.selected, path: this.selected };
        return [200, { state: printing ? "Printing" : "Operational", job: { file: file ?? {} } }];
      }
      case "POST /api/job":
        return this.end("failure");
      case "GET /api/files/local":
        return [200, { files: [...this.files].map(([path, prints]) => ({ path, prints })) }];
      case "POST /api/files/local":
        return await this.upload(body);
      case `POST ${FILE_PATH}`:
        return this.select(name, JSON.parse(await body.text()).print);
      case `DELETE ${FILE_PATH}`:
        return this.delete(name);
      default:
        return [404];
    }
  }
}
