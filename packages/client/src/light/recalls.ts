/** N-314: finds the recalls of a unit and its parts in proven state, including those not yet extended to them. */
import { bytesToKey, type Id, idToText } from "@touchmark/core";
import {
  type AcceptedRemedy,
  jobPeriods,
  type Keyspace,
  machineRecallCovers,
  type PublicJob,
  type PublicUnit,
  type Recall,
  type RecallSubject,
  recallCounts,
  recallMarks,
  recalls,
  remedies,
  subjectsOfUnit,
} from "@touchmark/state";
import { ClientError } from "../errors.ts";

export interface OpenRecall {
  readonly id: Id<"rcll">;
  readonly record: Recall;
}

export interface UnitRecall extends OpenRecall {
  /** The unit that was checked, or one of its parts. */
  readonly unit: Id<"unit">;
  readonly serial: string;
  /** False if the recall has marked a lot or machine behind the unit, and nobody has extended it to the unit. */
  readonly isRecorded: boolean;
  readonly remedy: AcceptedRemedy | undefined;
}

export interface CheckedUnit {
  readonly id: Id<"unit">;
  readonly record: PublicUnit;
}

type Read = <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>;

export function isUnrepaired({ remedy }: UnitRecall): boolean {
  return remedy?.kind !== "repair";
}

export class RecallFinder {
  private readonly findings = new Map<string, UnitRecall>();
  private readonly bySubject = new Map<string, Promise<readonly OpenRecall[]>>();
  private readonly read: Read;
  private readonly readCount: Read;

  /** `readCount` is used once per subject, so it need not count towards the caller's limit on entries. */
  constructor(read: Read, readCount: Read) {
    this.read = read;
    this.readCount = readCount;
  }

  get found(): readonly UnitRecall[] {
    return [...this.findings.values()];
  }

  /** The open recalls that have marked the subject. */
  on(subject: RecallSubject): Promise<readonly OpenRecall[]> {
    const name = bytesToKey(subject.id);
    const found = this.bySubject.get(name) ?? this.readMarks(subject);
    this.bySubject.set(name, found);
    return found;
  }

  async onUnit({ id, record }: CheckedUnit): Promise<readonly OpenRecall[]> {
    return (await Promise.all(subjectsOfUnit(id, record).map((it) => this.on(it)))).flat();
  }

  /** The recalls of the job's machine that cover the job. */
  async onMachineOf(id: Id<"job">, job: PublicJob): Promise<readonly OpenRecall[]> {
    if (job.machine === undefined) return [];
    const open = await this.on({ kind: "machine", id: job.machine });
    const period = open.length === 0 ? undefined : await this.read(jobPeriods, id);
    return open.filter((it) => machineRecallCovers(it.record, job, period));
  }

  /** The first finding for a unit and recall is kept, so recorded recalls must be added first. */
  async add(
    { id: unit, record: { serial } }: CheckedUnit,
    open: readonly OpenRecall[],
    isRecorded: boolean,
  ): Promise<void> {
    for (const recall of open) {
      const name = `${idToText("rcll", recall.id)} ${idToText("unit", unit)}`;
      if (this.findings.has(name)) continue;
      // The recall counts even if the node then refuses to prove that there is no repair.
      const finding = { ...recall, unit, serial, isRecorded, remedy: undefined };
      this.findings.set(name, finding);
      if (isRecorded)
        this.findings.set(name, {
          ...finding,
          remedy: await this.read(remedies, { recall: recall.id, unit }),
        });
    }
  }

  private async readMarks(subject: RecallSubject): Promise<readonly OpenRecall[]> {
    const open: OpenRecall[] = [];
    const count = (await this.readCount(recallCounts, subject)) ?? 0;
    for (let index = count - 1; index >= 0; index--) {
      const id = await this.read(recallMarks, { subject, index });
      const record = id && (await this.read(recalls, id));
      // Marks are never removed, so the node must have answered from older state than it used for the count.
      if (id === undefined || record === undefined)
        throw new ClientError("UNPROVEN", recallMarks.name, "a counted recall is missing");
      if (record.status === "OPEN") open.push({ id, record });
    }
    return open;
  }
}
