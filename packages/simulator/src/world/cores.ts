/** Threads that take simulated time to compute, on a limited number of cores. */
import type { Scheduler, SimTime } from "./time.ts";

interface Computation {
  remaining: number;
  readonly done: () => void;
}

/** If more threads are runnable than there are cores, each thread gets an equal share of them. */
export class Cores {
  private readonly scheduler: Scheduler;
  private readonly count: number;
  private running: Computation[] = [];
  private updatedAt: SimTime = 0;
  /** Incremented whenever the shares change, which cancels the scheduled completion. */
  private version = 0;

  constructor(scheduler: Scheduler, count: number) {
    this.scheduler = scheduler;
    this.count = count;
  }

  /** Calls `done` once the caller has received this much CPU time. */
  compute(time: number, done: () => void): void {
    this.advance();
    this.running.push({ remaining: time, done });
    this.scheduleCompletion();
  }

  private get speed(): number {
    return Math.min(1, this.count / this.running.length);
  }

  private advance(): void {
    const progress = (this.scheduler.now - this.updatedAt) * this.speed;
    for (const it of this.running) it.remaining -= progress;
    this.updatedAt = this.scheduler.now;
  }

  private scheduleCompletion(): void {
    const version = ++this.version;
    if (this.running.length === 0) return;
    const next = this.running.reduce((a, b) => (b.remaining < a.remaining ? b : a));
    this.scheduler.after(Math.max(0, Math.ceil(next.remaining / this.speed)), () => {
      if (version !== this.version) return;
      this.advance();
      this.running = this.running.filter((it) => it !== next);
      this.scheduleCompletion();
      next.done();
    });
  }
}

/** Runs jobs in order. A job's code runs at once, and the next job waits for the CPU time that it charged. */
export class Thread {
  /** The CPU time of all finished jobs. */
  cpuTime = 0;
  private readonly cores: Cores;
  private readonly jobs: (() => void)[] = [];
  private charged = 0;
  /** The callbacks that wait for the end of the current job. */
  private results: (() => void)[] = [];

  constructor(cores: Cores) {
    this.cores = cores;
  }

  /** The number of unfinished jobs. */
  get load(): number {
    return this.jobs.length;
  }

  enqueue(job: () => void): void {
    if (this.jobs.push(job) === 1) this.startNext();
  }

  /** Enqueues a job that only takes time. */
  work(time: number, done?: () => void): void {
    this.enqueue(() => this.charge(time, done));
  }

  /** Adds to the time of the current job. `done` runs when that job ends. */
  charge(time: number, done?: () => void): void {
    this.charged += time;
    if (done !== undefined) this.results.push(done);
  }

  private startNext(): void {
    const [job] = this.jobs;
    if (job === undefined) return;
    job();
    const { charged, results } = this;
    this.charged = 0;
    this.results = [];
    this.cores.compute(charged, () => {
      this.cpuTime += charged;
      for (const done of results) done();
      this.jobs.shift();
      this.startNext();
    });
  }
}
