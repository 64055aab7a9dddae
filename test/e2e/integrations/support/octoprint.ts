/** OctoPrint with its virtual printer, as in the guide's example. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { eventually } from "./command.ts";

const ENVIRONMENT = join(tmpdir(), "touchmark-octoprint");
const BINARY = join(ENVIRONMENT, "bin/octoprint");
export const API_KEY = "example-api-key";
export const CONFIRMATION_FILE = "touchmark-bed-is-clear.gcode";

function install(): void {
  if (existsSync(BINARY)) return;
  execFileSync(process.env["PYTHON"] ?? "python3", ["-m", "venv", ENVIRONMENT]);
  execFileSync(join(ENVIRONMENT, "bin/pip"), ["install", "--quiet", "OctoPrint==2.0.*"]);
}

export class OctoPrint {
  readonly port: number;
  protected readonly uploads: string;
  private readonly directory: string;
  private child: ChildProcess | undefined;

  /** `directory` has a copy of the example's `config.yaml` and `users.yaml`. */
  constructor(directory: string, port: number) {
    this.directory = directory;
    this.uploads = join(directory, "uploads");
    this.port = port;
  }

  async start(): Promise<void> {
    install();
    // The last flag allows root, as in a container.
    const args = ["serve", "--basedir", this.directory, "--port", `${this.port}`, "--iknowwhatimdoing"];
    this.child = spawn(BINARY, args, { stdio: "ignore" });
    await this.waitForState("Operational");
  }

  async kill(): Promise<void> {
    if (this.child?.kill("SIGKILL")) await once(this.child, "close");
  }

  async post(path: string, body: object): Promise<void> {
    const response = await this.request(path, { method: "POST", body: JSON.stringify(body) });
    expect(response.ok, await response.text()).toBe(true);
  }

  async waitForState(state: string, file = ""): Promise<void> {
    const job = { file: file === "" ? {} : { name: expect.stringContaining(file) } };
    await eventually(async () =>
      expect(await (await this.request("job")).json()).toMatchObject({ state, job }),
    );
  }

  /** Waits until the gateway asks for a confirmation. */
  confirmBedIsClear(): Promise<void> {
    return eventually(() =>
      this.post(`files/local/${CONFIRMATION_FILE}`, { command: "select", print: true }),
    );
  }

  /** The virtual printer finishes a print by itself. */
  finishPrint(): Promise<void> {
    return Promise.resolve();
  }

  /** The gateway's G-code files on OctoPrint's disk. */
  jobFiles(): readonly string[] {
    return readdirSync(this.uploads).filter((it) => it.startsWith("touchmark-job-"));
  }

  /** How many of the gateway's G-code files have been started, by OctoPrint's own log. */
  prints(): number {
    const log = readFileSync(join(this.directory, "logs/octoprint.log"), "utf8");
    return log.match(/Print job started - origin: local, path: touchmark-job-/g)?.length ?? 0;
  }

  private request(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = { "x-api-key": API_KEY, "content-type": "application/json" };
    return fetch(`http://127.0.0.1:${this.port}/api/${path}`, { ...init, headers });
  }
}
