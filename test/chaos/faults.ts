/** Runs the rounds of a plan, and measures the recovery from each fault. */
import { setTimeout as sleep } from "node:timers/promises";
import { withClockShift } from "../e2e/faults/support/clock-shift.ts";
import type { Clients } from "./clients.ts";
import type { FaultRecord } from "./history.ts";
import type { Host } from "./host.ts";
import { delayPackets, losePackets, partition, type Repair } from "./links.ts";
import type { Network } from "./network.ts";
import {
  describeFault,
  type Fault,
  faultNeedsRestart,
  mustMakeProgress,
  outageNeedsRestart,
  type Round,
} from "./plan.ts";
import { Procedures } from "./procedures.ts";

type TimedFault = Extract<Fault, { readonly durationMs: number }>;

export class Faults {
  private readonly network: Network;
  private readonly clients: Clients;
  private readonly procedures: Procedures;
  private down: readonly string[] = [];

  constructor(network: Network, clients: Clients) {
    this.network = network;
    this.clients = clients;
    this.procedures = new Procedures(network, clients);
  }

  async runRound(round: Round): Promise<void> {
    const { network, clients } = this;
    const { faults } = round;
    await this.setOutage(round.down, outageNeedsRestart(round, this.down));
    const active = new Set(faults);
    const unrecovered = new Set(faults);
    const lastEnd = { main: 0, channel: 0 };
    const run = async (fault: Fault) => {
      const { kind, chain } = fault;
      await sleep(fault.afterMs);
      const record: FaultRecord = { kind, description: describeFault(fault), startedAt: Date.now() };
      network.history.faults.push(record);
      network.log(record.description);
      await this.inject(fault, async () => {
        // The fault lasts until the healthy validators have finalised a payment, so its end cannot hide a stall.
        if (mustMakeProgress(round, chain, [...active])) await clients.probe(chain);
      });
      active.delete(fault);
      const endedAt = Date.now();
      record.endedAt = endedAt;
      lastEnd[chain] = endedAt;
      const overlapping = [...unrecovered];
      await clients.probe(chain);

      unrecovered.delete(fault);
      const ended = overlapping.filter((it) => !active.has(it));
      record.needsRestart = faultNeedsRestart(round, chain, { active: [...active], ended });
      // Without a quorum, the chain may have had to wait for the end of an overlapping fault.
      record.recoveryMs = Date.now() - (mustMakeProgress(round, chain) ? endedAt : lastEnd[chain]);
      network.log(`${kind} ended, and a new block was final after ${record.recoveryMs} ms`);
    };
    // Every fault ends even if another fails, so that the final state can still be read.
    await Promise.all(faults.map((it) => run(it).catch((error: unknown) => network.reportError(error))));
    await this.untilAllCaughtUp();
    network.log("every running node has caught up");
  }

  /** Kills these validators, and then restarts those of the previous outage. The chain must continue. */
  async setOutage(down: readonly string[], needsRestart = false): Promise<void> {
    const { network, down: returning } = this;
    if (down.length + returning.length === 0) return;
    this.down = down;
    const description = [
      ...down.map((it) => `${it} goes down`),
      ...returning.map((it) => `${it} returns`),
    ].join(", ");
    const record: FaultRecord = { kind: "outage", description, startedAt: Date.now(), needsRestart };
    network.history.faults.push(record);
    network.log(description);
    await Promise.all(down.map((it) => network.host(it).stop("SIGKILL")));
    for (const name of returning) network.host(name).start();
    await this.clients.probe("main");
    record.recoveryMs = Date.now() - record.startedAt;
    await this.untilAllCaughtUp();
  }

  async untilAllCaughtUp(): Promise<void> {
    const { network } = this;
    const heights = { ...this.clients.heights };
    for (const host of network.nodes().filter((it) => !this.down.includes(it.name)))
      await network.untilReady([host], heights[host.chain]);
  }

  /** Resolves when the fault has ended. */
  private inject(fault: Fault, beforeRepair: () => Promise<void>): Promise<void> {
    const { network, procedures } = this;
    switch (fault.kind) {
      case "lost-disk":
        if (fault.hasBackup) return procedures.restoreFromBackup(network.host(fault.node), fault.newKey);
        return procedures.loseDisk(network.host(fault.node), fault.newKey);
      case "rotate-key":
        return procedures.rotateKey(network.host(fault.node), network.host(fault.successor));
      case "add-validator":
        return procedures.addValidator(network.host(fault.node));
      case "remove-validator":
        return procedures.removeValidator(network.host(fault.node));
      case "upgrade":
        return procedures.upgrade(network.host(fault.cutNode), fault.cut);
      default:
        return this.injectTimed(fault, beforeRepair);
    }
  }

  private async injectTimed(fault: TimedFault, beforeRepair: () => Promise<void>): Promise<void> {
    const repairs = await this.begin(fault);
    await sleep(fault.durationMs);
    await beforeRepair().catch((error: unknown) => this.network.reportError(error));
    const effects = await Promise.all(repairs.map((repair) => repair()));
    if (!effects.includes(true)) this.network.log(`warning: ${fault.kind} had no measurable effect`);
  }

  private async begin(fault: TimedFault): Promise<readonly Repair[]> {
    const { network } = this;
    const hostsOf = (names: readonly string[]) => names.map((it) => network.host(it));
    const hosts = hostsOf(fault.nodes);
    const onEach = (start: (host: Host) => unknown, end: (host: Host) => void) =>
      Promise.all(
        hosts.map(async (host): Promise<Repair> => {
          await start(host);
          return () => {
            end(host);
            return Promise.resolve(true);
          };
        }),
      );
    switch (fault.kind) {
      case "kill":
        return await onEach(
          (it) => it.stop("SIGKILL"),
          (it) => it.start(),
        );
      case "power-cut":
      case "checkpoint-cut":
        await network.cutPower(hosts, fault.cut);
        return await onEach(
          () => undefined,
          (it) => it.start(),
        );
      case "pause":
        return await onEach(
          (it) => it.signal("SIGSTOP"),
          (it) => it.signal("SIGCONT"),
        );
      case "full-disk":
        return await Promise.all(hosts.map((it) => it.fillDisk(fault.freeKiB)));
      case "clock":
        return await onEach(
          (it) => this.restartWithClock(it, fault.shiftMs),
          (it) => it.signal("SIGUSR2"),
        );
      case "partition":
        return [await partition(hostsOf(fault.senders), hostsOf(fault.receivers))];
      case "loss":
        return [await losePackets(hosts, fault.percent)];
      case "delay":
        return await Promise.all(hosts.map((it) => delayPackets(it, fault.delayMs)));
    }
  }

  /** N-20: a running node ignores a step of the system clock, so a wrong clock matters only from a start. */
  private async restartWithClock(host: Host, shiftMs: number): Promise<void> {
    await host.stop("SIGTERM");
    host.start(withClockShift(shiftMs).env);
    await this.network.untilReady([host]);
  }
}
