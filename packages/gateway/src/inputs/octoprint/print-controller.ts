/** Prints the machine's jobs one piece at a time, and records each print. */
import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { errorText } from "../../machine-data/error-text.ts";
import type { InputContext, Item, MachineJob } from "../../machine-data/input.ts";
import { now } from "../../machine-data/time.ts";
import type { Printer } from "./api.ts";
import { CONFIRMATION_FILE, isBedConfirmed } from "./bed-confirmation.ts";
import type { GcodeFile, JobSource } from "./job-source.ts";
import { endItems, mismatchCondition, startItems, temperatureItems } from "./print-items.ts";
import { type PrintResult, readResult } from "./print-result.ts";
import {
  type Assignment,
  type Print,
  REJECTED_FILES_MAX,
  type State,
  stateFromText,
  stateToText,
} from "./state.ts";

export interface PrintOptions {
  readonly step: string;
  readonly confirmsBed: boolean;
  /** How many failed prints of one job may be repeated. */
  readonly reprintsMax: number;
}

type Context = Pick<InputContext, "position" | "commit" | "log" | "signal">;

const FILE_PREFIX = "touchmark-job-";
/** OctoPrint stores a print's result shortly after its state changes. */
const SETTLING_MS = 10_000;
/** Each attempt to fetch a file can add a request to the ledger. */
const RETRY_MS = { min: 60_000, max: 900_000 };

const RESULT_TEXTS: Readonly<Record<PrintResult["kind"], string>> = {
  succeeded: "succeeded",
  failed: "failed or was cancelled",
  unknown: "stopped with an unknown result, and is not printed again",
  "not-started": "did not start",
};

export class PrintController {
  private readonly printer: Printer;
  private readonly source: JobSource;
  private readonly options: PrintOptions;
  private readonly context: Context;
  private state: State;
  private mayHaveLeftovers = true;
  private unsettledSince: number | undefined;
  /** When to try again, by the id of a job that could not be printed. */
  private readonly postponed = new Map<string, { readonly delayMs: number; readonly until: number }>();
  private lastNotice = "";

  constructor(printer: Printer, source: JobSource, options: PrintOptions, context: Context) {
    this.printer = printer;
    this.source = source;
    this.options = options;
    this.context = context;
    this.state = stateFromText(context.position);
  }

  /** Takes the next action, if there is one. Following a print and cleaning up do not need the ledger. */
  async poll(): Promise<void> {
    if (this.state.print !== undefined) await this.follow(this.state.print);
    if (this.state.print !== undefined) return;

    const { state } = await this.printer.status();
    if (state === "busy") return;
    if (this.mayHaveLeftovers) await this.deleteJobFiles();
    if (state === "offline") return this.notice("waiting for OctoPrint to connect to the printer");

    const job = await this.nextJob();
    if (job === undefined) return this.notice("no job is ready to print");
    try {
      await this.tryToPrint(job);
    } catch (error) {
      this.context.signal.throwIfAborted();
      this.postpone(job, error);
    }
  }

  private async save(change: Partial<State>, items: readonly Item[] = []): Promise<void> {
    const state = { ...this.state, ...change };
    await this.context.commit({ items, position: stateToText(state) });
    this.state = state;
  }

  private notice(message: string): void {
    if (message !== this.lastNotice) this.context.log.info(message);
    this.lastNotice = message;
  }

  /** This runs after every print and after every restart. */
  private async deleteJobFiles(): Promise<void> {
    for (const { name } of await this.printer.files()) {
      if (name.startsWith(FILE_PREFIX)) await this.printer.delete(name);
    }
    this.mayHaveLeftovers = false;
  }

  private assignmentOf(job: Id<"job">): Assignment {
    const { assignment } = this.state;
    return assignment !== undefined && equalBytes(assignment.job, job)
      ? assignment
      : { job, prints: 0, failures: 0 };
  }

  /** A running job that this gateway did not start is never printed, because its count is unknown. */
  private async nextJob(): Promise<MachineJob | undefined> {
    const jobs = (await this.source.jobs()).filter((it) => it.dueBy > now());
    const isDue = (it: MachineJob) => (this.postponed.get(idToText("job", it.id))?.until ?? 0) <= Date.now();
    const current = jobs.find(
      (it) => it.status === "RUNNING" && this.assignmentOf(it.id) === this.state.assignment,
    );
    if (current !== undefined) {
      const { prints, failures } = this.assignmentOf(current.id);
      const counted = Math.max(prints - Math.min(failures, this.options.reprintsMax), current.made);
      if (counted < current.quantity) return isDue(current) ? current : undefined;
    }
    return jobs.find((it) => it.status === "OPEN" && isDue(it));
  }

  /** A job that cannot be printed must not block the other jobs. */
  private postpone({ id }: MachineJob, error: unknown): void {
    const job = idToText("job", id);
    const previousMs = this.postponed.get(job)?.delayMs;
    const delayMs = previousMs === undefined ? RETRY_MS.min : Math.min(2 * previousMs, RETRY_MS.max);
    this.postponed.set(job, { delayMs, until: Date.now() + delayMs });
    const retry = `The next attempt is in ${delayMs / RETRY_MS.min} min.`;
    this.context.log.warn(`cannot print job ${shortId("job", id)}: ${errorText(error)} ${retry}`);
  }

  private async findGcode(job: MachineJob): Promise<GcodeFile> {
    const file = await this.source.findGcode(job);
    if (!this.state.rejectedFiles.some((it) => equalBytes(it, file.id))) return file;
    throw new InputError(
      "its file does not match the design's digest",
      "Ask the designer to store it again.",
    );
  }

  /** A file with a wrong digest is reported once, and is never fetched again. */
  private async fetch(file: GcodeFile): Promise<Blob> {
    try {
      return await this.source.fetch(file);
    } catch (error) {
      if (error instanceof InputError && error.code === "FILE_MISMATCH") {
        await this.save(
          { rejectedFiles: [...this.state.rejectedFiles, file.id].slice(-REJECTED_FILES_MAX) },
          [mismatchCondition(error.message)],
        );
      }
      throw error;
    }
  }

  private async isBedClear(): Promise<boolean> {
    if (this.options.confirmsBed || this.state.needsOperator) return await isBedConfirmed(this.printer);
    return (await this.printer.status()).state === "ready";
  }

  private async tryToPrint(job: MachineJob): Promise<void> {
    const file = await this.findGcode(job);
    const assignment = this.assignmentOf(job.id);
    const title = `print ${assignment.prints + 1} of job ${shortId("job", job.id)}`;
    if (!(await this.isBedClear())) {
      return this.notice(`ready for ${title}. Clear the bed, then print ${CONFIRMATION_FILE} in OctoPrint`);
    }

    const gcode = await this.fetch(file);
    await this.save({ assignment });
    if (job.status === "OPEN") await this.source.start(job, file);

    const name = `${FILE_PREFIX}${shortId("job", job.id)}-${assignment.prints + 1}.gcode`;
    this.mayHaveLeftovers = true;
    await this.printer.upload(name, gcode);

    // The transfers can take minutes, in which an operator may have used the printer.
    if (!(await this.isBedClear())) return;
    await this.startPrint({ job: assignment.job, file: name, digest: file.digest });
    this.postponed.delete(idToText("job", job.id));
    this.notice(`started ${title}`);
  }

  /** The print is on disk before OctoPrint is asked to start it, and that request is never repeated. */
  private async startPrint(print: Pick<Print, "job" | "file" | "digest">): Promise<void> {
    await this.printer.delete(CONFIRMATION_FILE);
    await this.printer.select(print.file, { print: false });
    const sampledTo = (await this.printer.temperatures(1)).at(-1)?.time ?? Math.floor(Date.now() / 1000);
    await this.save({ print: { ...print, sampledTo, requestedAt: now(), isStepOpen: false } });
    // A commit waits for as long as the buffer is full.
    if ((await this.printer.status()).selectedFile !== print.file) {
      throw new Error("another file was selected");
    }
    await this.printer.select(print.file, { print: true });
  }

  private async follow(print: Print): Promise<void> {
    const result = await readResult(this.printer, print);
    const isUnsettled = result?.kind === "unknown" || result?.kind === "not-started";
    this.unsettledSince = isUnsettled ? (this.unsettledSince ?? Date.now()) : undefined;
    if (this.unsettledSince !== undefined && Date.now() - this.unsettledSince < SETTLING_MS) return;
    const { items, sampledTo } = await temperatureItems(this.printer, print, result?.endedAt);
    const progress = [...startItems(print, this.options.step), ...items];
    if (result !== undefined) {
      await this.finish(
        print,
        result,
        result.kind === "not-started" ? [] : [...progress, ...endItems(print, result)],
      );
    } else if (progress.length > 0) {
      await this.save({ print: { ...print, sampledTo, isStepOpen: true } }, progress);
    }
  }

  private async finish(print: Print, { kind, prints }: PrintResult, items: readonly Item[]): Promise<void> {
    const before = this.assignmentOf(print.job);
    const failures = before.failures + (kind === "failed" ? prints : 0);
    const assignment = { job: print.job, prints: before.prints + prints, failures };
    await this.save({ assignment, print: undefined, needsOperator: kind !== "succeeded" }, items);
    this.unsettledSince = undefined;
    this.notice(`print ${before.prints + 1} of job ${shortId("job", print.job)} ${RESULT_TEXTS[kind]}`);
  }
}
